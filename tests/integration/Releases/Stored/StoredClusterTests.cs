using System.Text.Json;
using Drcm.Cli.Shell.Connection;
using Drcm.Consensus.Inspection;
using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;
using Drcm.Tests.Stored;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Stored;

/// <summary>Today's daemon on the files of a daemon of an earlier release that was killed.</summary>
[Calm]
public sealed class StoredClusterTests : IDisposable
{
    private readonly TemporaryDirectory _files = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _files.Dispose();

    /// <summary>The daemon is alone and has no majority, so it changes nothing. All of its answers come from the stored
    /// data.</summary>
    [Theory]
    [InlineData(StoredSample.Three)]
    [InlineData(StoredSample.ThirdThree)]
    [InlineData(StoredSample.FourthThree)]
    [InlineData(StoredSample.FifthThree)]
    public Task Start_OnTheFilesOfAKilledDaemon_IsInTheSameCluster(string name) =>
        AssertSameClusterAsync(StoredSample.Unpack(name, _files.Root));

    /// <summary>Release 1fe58019 flushed neither <c>format</c> nor the files of the engine.</summary>
    [Fact]
    public async Task Start_PowerCutHasEmptiedWhatWasNotFlushed_IsInTheSameClusterAndHasItsFormatAgain()
    {
        var sample = StoredSample.Unpack(StoredSample.FifthThree, _files.Root);
        var log = Path.Combine(sample.SpoolOf("n1"), "raft");
        var format = Path.Combine(log, "format");
        foreach (var file in Directory.GetFiles(Path.Combine(log, "engine")).Append(format))
            await File.WriteAllTextAsync(file, "", Test);
        Assert.True(new StoredLog(sample.SpoolOf("n1")).Verify().IsSound);

        await AssertSameClusterAsync(sample);

        Assert.StartsWith("drcm-log 2", await File.ReadAllTextAsync(format, Test), StringComparison.Ordinal);
    }

    private async Task AssertSameClusterAsync(StoredSample sample)
    {
        var stored = sample.Printed("status");
        var applied = stored.GetProperty("cluster").GetProperty("applied").GetInt64();
        string[] words =
        [
            "--config",
            Path.Combine(sample.DirectoryOf("n1"), "cm.cfg"),
            "--node",
            "n1",
            "--run-dir",
            sample.RunOf("n1"),
            "--spool-dir",
            sample.SpoolOf("n1"),
            "--log-dir",
            _files.Make("log"),
        ];
        using var daemon = RunProgram.Start(TestPrograms.Daemon, words, ("DRCM_BOOT_ID", StoredSample.BootId));
        try
        {
            daemon.BeginOutputReadLine();
            daemon.BeginErrorReadLine();
            var status = await StatusAsync(
                RunCommand.Connect(Path.Combine(sample.RunOf("n1"), ControlProtocol.SocketName)),
                applied
            );

            // The first release still showed the last failure of an owner after that owner was fenced.
            PrintedJson.AssertWithin(stored.GetProperty("slots"), status.GetProperty("slots"), "last_failure");
            PrintedJson.AssertWithin(
                stored.GetProperty("nodes"),
                status.GetProperty("nodes"),
                "heard_ms",
                "applied",
                "config_matches",
                "paths",
                "round_trip_ms",
                "version"
            );
            Assert.True(status.GetProperty("cluster").GetProperty("config_matches").GetBoolean());
        }
        finally
        {
            daemon.Kill();
            await daemon.WaitForExitAsync(CancellationToken.None);
        }
    }

    /// <summary>Waits until the daemon has applied this entry, and returns its status.</summary>
    private static async Task<JsonElement> StatusAsync(ControlClient control, long applied)
    {
        ClusterStatus? status = null;
        await Wait.UntilAsync(
            $"the daemon has applied {applied}",
            async limit =>
            {
                try
                {
                    return (status = await control.StatusAsync(limit)).Cluster.Applied >= applied;
                }
                catch (ControlException)
                {
                    return false; // The daemon does not listen yet.
                }
            },
            Test
        );
        return JsonSerializer.SerializeToElement(status!, ControlJson.Default.ClusterStatus);
    }
}
