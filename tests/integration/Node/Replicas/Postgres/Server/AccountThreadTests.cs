using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Postgres.Access;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

[Calm]
public sealed class AccountThreadTests
{
    /// <summary>The pool, and the threads that add workers to it.</summary>
    private static readonly string[] Shared = ["Name:\t.NET TP", "Name:\t.NET Sockets", "Name:\t.NET Timer"];

    [Fact]
    public async Task RunAsync_SessionsWereOpened_NoThreadOfTheRuntimeHasTheirUser()
    {
        await using var database = await TestDatabase.MakePrimaryAsync();

        await DatabaseSession.ReadWalEndAsync(database.Server.Running!, database.Files.Owner, CancellationToken.None);

        var users =
            from thread in Directory.GetDirectories("/proc/self/task")
            let lines = database.Files.Owner.TextOf(Path.Combine(thread, "status")).Split('\n')
            where Shared.Any(name => lines[0].StartsWith(name, StringComparison.Ordinal))
            select lines.First(l => l.StartsWith("Uid:", StringComparison.Ordinal)).Split('\t')[2];
        Assert.Equal($"{Posix.EffectiveUser()}", Assert.Single(users.Distinct()));
    }
}
