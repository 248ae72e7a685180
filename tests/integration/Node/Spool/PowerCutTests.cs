extern alias daemon;

using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;
using Drcm.TestHosts;
using Xunit;
using Consent = Drcm.Node.Replicas.Postgres.Data.Consent;
using PlacedFiles = daemon::Drcm.Node.Host.Files.PlacedFiles;
using ReplaceConsent = Drcm.Node.Replicas.Postgres.Data.ReplaceConsent;

namespace Drcm.Integration.Tests.Node.Spool;

/// <summary>What the daemon needs at its next start survives a power cut. On ext4, any flush stores all earlier names.
/// So each test cuts the power directly after the step that it is about.</summary>
[Calm]
public sealed class PowerCutTests : IDisposable
{
    private const int DiskMebibytes = 24;

    private readonly TemporaryDirectory _files = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private string Disk => _files["disk"];

    private string Config => Path.Combine(Disk, "cm.cfg");

    public void Dispose() => _files.Dispose();

    /// <summary>The node reads the cluster's feature level before it has a log, so it writes <c>format</c> only
    /// once.</summary>
    [Fact]
    public async Task Join_PowerCutAfterwards_NoFileIsEmptyAndTheNodeReturns()
    {
        using var cluster = new LoopbackCluster();
        int[] all = [1, 2, 3, 4];
        var text = cluster.Text(all);
        cluster.Prepare(4, text);
        await using var disk = await MountAsync(cluster.SpoolOf(4));
        foreach (var node in all[..3])
            cluster.Start(node, cluster.Text(all[..3]));
        await cluster.UntilAtHomeAsync(1, all[..3], Test);
        cluster.Start(4, text);
        Assert.Equal(0, (await cluster.ApplyAsync(1, text, Test)).Exit);
        await cluster.UntilAtHomeAsync(4, all, Test);
        await Wait.UntilAsync("n4 keeps a log", () => File.Exists($"{cluster.SpoolOf(4)}/raft/met"), Test);

        cluster.Kill(4);
        await disk.CutPowerAsync(Test);

        string[] needed = ["identity", "incarnation", "promises", "raft/format", "raft/members", "raft/vote"];
        Assert.All(needed, name => Assert.NotEmpty(File.ReadAllBytes(Path.Combine(cluster.SpoolOf(4), name))));
        cluster.Start(4, text);
        await cluster.UntilAtHomeAsync(4, all, Test);
        cluster.Kill(4);
    }

    [Fact]
    public async Task Spool_MadeWithItsParent_IsThere()
    {
        await using var disk = await MountAsync(Disk);
        var spool = Path.Combine(Disk, "spool", "drcm");

        IdentityReader.PrepareLastingDirectories(new LocalSettings { SpoolDir = spool, LogDir = _files["log"] });
        await disk.CutPowerAsync(Test);

        Assert.True(Directory.Exists(spool));
    }

    [Fact]
    public async Task AuthInit_KeyAndHashAreThere()
    {
        await using var disk = await MountAsync(Disk);

        await DrcmAsync("auth", "init", "--config", Config);

        await AssertKeptAsync(disk, AuthKeyRules.KeyPathOf(Config), AuthKeyRules.HashPathOf(Config));
    }

    [Fact]
    public async Task ConfigTemplate_FileIsThere()
    {
        await using var disk = await MountAsync(Disk);

        await DrcmAsync("config", "template", "--output", Config);

        await AssertKeptAsync(disk, Config);
    }

    [Fact]
    public async Task ConfigRestore_BothFilesAreThere()
    {
        await using var disk = await MountAsync(Disk);
        var text =
            $"[CM_SERVER]\nspool_dir = {_files.Root}\n"
            + "[CM_NODE]\nnodename = n1\nhostname = h1\nkeep_alive_ip = 192.0.2.1\n";
        var inForce = new ConfigurationVersion(new LogIndex(3), At: null, By: "", text);
        _files.Make(ConfigurationVersion.Folder);
        _files.Write(Path.Combine(ConfigurationVersion.Folder, inForce.FileName), inForce.Render());
        await File.WriteAllTextAsync(Config, $"{text}# edited\n", Test);

        await DrcmAsync("config", "restore", "--config", Config);

        await AssertKeptAsync(disk, Config, $"{Config}.edited");
    }

    /// <summary>As a join places cm.cfg and scripts, and keeps the former ones.</summary>
    [Fact]
    public async Task PlacedFile_WrittenThenMoved_IsThereAfterEachStep()
    {
        await using var disk = await MountAsync(Disk);
        var (placed, kept) = (new PlacedFiles(), Config + PlacedFiles.Kept);

        placed.Write(Disk, Config, "# new\n"u8.ToArray(), AuthKeyRules.FileMode);
        await AssertKeptAsync(disk, Config);
        placed.Move(Config, kept);
        await AssertKeptAsync(disk, kept);
    }

    [Fact]
    public async Task ConsentToReplaceData_Forgotten_DoesNotReturn()
    {
        await using var disk = await MountAsync(Disk);
        var consent = new ReplaceConsent(Path.Combine(Disk, "shop"), TimeProvider.System);
        consent.Store(new Consent("data", "an operator"));

        consent.Forget();
        await disk.CutPowerAsync(Test);

        Assert.Empty(Directory.GetFiles(Disk));
    }

    private static Task<FailingDisk> MountAsync(string directory)
    {
        Assert.SkipUnless(
            Environment.IsPrivilegedProcess && FailingDisk.IsPossible,
            "needs root, loop devices and mkfs.ext4"
        );
        return FailingDisk.MountAsync(directory, DiskMebibytes, Test);
    }

    private static async Task DrcmAsync(params string[] words)
    {
        var run = await RunCommand.ToEndAsync(words, Test);
        Assert.True(run.Exit == 0, run.Errors);
    }

    private static async Task AssertKeptAsync(FailingDisk disk, params string[] paths)
    {
        var before = paths.Select(File.ReadAllBytes).ToArray();
        await disk.CutPowerAsync(Test);
        Assert.Equal(before, paths.Select(File.ReadAllBytes));
    }
}
