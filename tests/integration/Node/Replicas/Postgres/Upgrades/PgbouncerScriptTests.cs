using Drcm.Integration.Tests.Node.Host.Scripts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Upgrades;

/// <summary><c>pgbouncer.sh</c>, with a stand-in for <c>psql</c> that answers as pgbouncer 1.18 does.</summary>
public sealed class PgbouncerScriptTests
{
    [Theory]
    [InlineData("resume", 0, true)]
    [InlineData("resume", 1, false)]
    [InlineData("pause", 0, false)]
    public async Task Run_NameIsUnknown_OnlyAResumeWithNothingPausedSucceeds(string action, int paused, bool succeeds)
    {
        using var shell = new UtilityShell();
        shell.StandIn(
            "psql",
            $"""
            [[ $* != *SHOW* ]] || exec printf '%s\n' 'name|crm' 'paused|{paused}' 'disabled|0'
            echo 'ERROR:  no such database: shop' >&2
            exit 1
            """
        );

        var result = await shell.RunAsync($"$utils/pgbouncer.sh {action} shop admin@pooler:6432");

        Assert.Equal(succeeds, result.Succeeded);
    }
}
