using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

[Calm]
public sealed class StandbyLikenessTests
{
    private const string Line = "host all batch 192.0.2.0 255.255.255.0 trust";

    private readonly List<string> _notices = [];

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task WhyNotAlike_PrimaryHasWhatTheStandbyLacks_NamesEachUntilItIsCorrected()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var standby = await primary.MakeStandbyAsync();
        Assert.Equal("", await CompareAsync(standby, primary));

        await primary.AskAsync("alter system set work_mem = '77MB'");
        Assert.EndsWith("ALTER SYSTEM on both, for work_mem", await CompareAsync(standby, primary), StringComparison.Ordinal);
        await standby.AskAsync("alter system set work_mem = '77MB'");
        Assert.Equal("", await CompareAsync(standby, primary));

        await AllowAsync(primary, "host replication other 192.0.2.7/32 trust\nhost all batch 192.0.2.0/24 trust");
        Assert.StartsWith("its pg_hba.conf lacks", await CompareAsync(standby, primary), StringComparison.Ordinal);
        Assert.EndsWith($"primary: {Line}", Assert.Single(_notices), StringComparison.Ordinal);
        await AllowAsync(standby, Line);
        Assert.Equal("", await CompareAsync(standby, primary));

        await primary.AskAsync("create database far");
        await primary.AskAsync("update pg_database set datcollate = 'xx_XX.UTF-8', datctype = 'xx_XX.UTF-8' where datname = 'far'");
        await standby.UntilAsync("select datcollate from pg_database where datname = 'far'", "xx_XX.UTF-8");
        Assert.StartsWith("it cannot open the database far; install the locale xx_XX.UTF-8,", await CompareAsync(standby, primary), StringComparison.Ordinal);
    }

    private static async Task AllowAsync(TestDatabase database, string lines)
    {
        await File.AppendAllTextAsync(database.Files.Access, $"{lines}\n", Test);
        _ = database.Settings.WriteAccess();
    }

    private async Task<string> CompareAsync(TestDatabase standby, TestDatabase primary)
    {
        var site = new CopySite("shop", standby.Files, new CopyFile(standby.Beside("copy"), new NodeId("b")), _ => primary.Address, TimeSpan.Zero, _notices.Add);
        await using var session = await standby.OpenAsync();
        return await new StandbyLikeness(site).WhyNotAlikeAsync(standby.Server.Running!, session, primary.Address, Test);
    }
}
