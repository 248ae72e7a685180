using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

/// <summary>An update of PostgreSQL's package, after which a running server can load none of its libraries.</summary>
[Calm]
public sealed class ReplacedProgramTests
{
    [Fact]
    public async Task Update_ReplicaCannotConnectAgain_OnlyThatOneRestarts()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var (primary, replica) = (DatabaseTrio.Names[0], DatabaseTrio.Names[1]);
        var update = await RunFromACopyAsync(trio, replica);
        var server = trio[primary].Database.Server.Running!.Id;

        update();
        await trio.UntilAsync(replica, r => r is { HasReplacedProgram: true, Receipt: StreamState.Streaming });
        await trio[primary].Database.AskAsync("select pg_terminate_backend(pid) from pg_stat_replication");

        await trio.UntilAsync(replica, r => r is { HasReplacedProgram: false, Receipt: StreamState.Streaming });
        Assert.Equal(server, trio[primary].Database.Server.Running!.Id);
        var log = await File.ReadAllTextAsync(trio[replica].Database.Files.Log, TestContext.Current.CancellationToken);
        Assert.Contains("libpqwalreceiver", log, StringComparison.Ordinal);
    }

    /// <summary>Debian's PostgreSQL finds its libraries and shared files relative to the real path of its program.
    /// Other builds have fixed paths, so <c>pg_ctl</c> also names the folder of the libraries.</summary>
    /// <returns>Replaces the program by a link to the original, and takes the libraries away from the copy.</returns>
    private static async Task<Action> RunFromACopyAsync(DatabaseTrio trio, NodeId node)
    {
        var database = trio[node].Database;
        var original = Path.GetDirectoryName(database.Files.Programs)!;
        var copy = database.Beside("root") + original;
        Directory.CreateDirectory($"{copy}/bin");
        foreach (var program in Directory.GetFiles($"{original}/bin"))
        {
            var name = Path.GetFileName(program);
            if (name is "postgres")
                File.Copy(program, $"{copy}/bin/{name}");
            else if (name is not "pg_ctl")
                File.CreateSymbolicLink($"{copy}/bin/{name}", program);
        }
        await File.WriteAllTextAsync(
            $"{copy}/bin/pg_ctl",
            $"""
            #!/bin/sh
            exec {original}/bin/pg_ctl -p {copy}/bin/postgres -o '-c dynamic_library_path={copy}/lib' "$@"
            """,
            TestContext.Current.CancellationToken
        );
        File.SetUnixFileMode($"{copy}/bin/pg_ctl", File.GetUnixFileMode($"{copy}/bin/postgres"));
        Directory.CreateSymbolicLink($"{copy}/lib", $"{original}/lib");
        Directory.CreateSymbolicLink($"{copy}/share", $"{original}/share");
        if (original.StartsWith("/usr/lib/", StringComparison.Ordinal))
            Directory.CreateSymbolicLink($"{database.Beside("root")}/usr/share", "/usr/share");
        await trio.CutAsync(node);
        database.Files = database.Files with { Programs = $"{copy}/bin" };
        trio.Boot(node);
        await trio.UntilAsync(node, r => r is { HasReplacedProgram: false, Receipt: StreamState.Streaming });
        return () =>
        {
            File.Delete($"{copy}/lib");
            foreach (var name in (string[])["postgres", "pg_ctl"])
            {
                File.Delete($"{copy}/bin/{name}");
                File.CreateSymbolicLink($"{copy}/bin/{name}", $"{original}/bin/{name}");
            }
        };
    }
}
