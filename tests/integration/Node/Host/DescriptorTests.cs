using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Network;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Loop;
using Drcm.Node.Protection.Guarding;
using Drcm.TestGuard;
using Drcm.TestHosts;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host;

/// <summary>The kernel gives a closed descriptor's number to the next file that is opened. Disposing its former owner
/// again must leave that file open.</summary>
public sealed class DescriptorTests : IDisposable
{
    /// <summary>More files than any owner has open, so that each of its closed descriptor numbers is used
    /// again.</summary>
    private const int StrangerCount = 64;

    private static readonly Dictionary<string, Func<TemporaryDirectory, IDisposable>> Owners = new()
    {
        ["output pipe"] = _ => OutputPipe.Open(owner: null, out var _)!,
        ["input pipe"] = _ => InputPipe.Open("text", out var _)!,
        ["held start"] = _ => HeldStart.Open(out var _)!,
        ["script run"] = _ => Run(),
        ["input queue"] = _ => new InputQueue(1),
        ["netlink socket"] = _ => NetlinkSocket.Open(),
        ["guard loop"] = Loop,
        ["wake of the guard"] = Wake,
    };

    private readonly TemporaryDirectory _directory = new();

    public static TheoryData<string> Names => [.. Owners.Keys];

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _directory.Dispose();

    [Theory]
    [MemberData(nameof(Names))]
    public void Dispose_Twice_LeavesOthersFilesOpen(string owner) => DisposeTwice(Owners[owner](_directory));

    [Calm]
    [Fact]
    public async Task Dispose_PacketSocketTwice_LeavesOthersFilesOpen()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var network = await TestNetwork.CreateAsync(1, Test);
        network.Hosts[0].Within(() => DisposeTwice(PacketSocket.Open("eth0")));
    }

    private void DisposeTwice(IDisposable owner)
    {
        owner.Dispose();
        var strangers = new List<SafeFileHandle>();
        try
        {
            for (var i = 0; i < StrangerCount; i++)
                strangers.Add(File.OpenHandle(_directory[$"stranger{i}"], FileMode.Create, FileAccess.Write));
            owner.Dispose();
            Assert.All(strangers, s => RandomAccess.Write(s, "still open"u8, fileOffset: 0));
        }
        finally
        {
            strangers.ForEach(s => s.Dispose());
        }
    }

    private static ScriptRun Run()
    {
        var run = new ScriptRun(Sample.Shell("true") with { IsAcquirer = true }, new ScriptRunnerOptions());
        Assert.Equal(0, run.Execute(Test).ExitCode);
        return run;
    }

    private static GuardLoop Loop(TemporaryDirectory directory)
    {
        var (memory, log) = (new GuardMemory(directory.Root, "boot"), new GuardLog());
        return new GuardLoop(memory, directory.Root, log, FenceOfFiles.In(directory.Root, memory, log), stays: true);
    }

    private static GuardWake Wake(TemporaryDirectory directory)
    {
        using var loop = Loop(directory);
        var wake = new GuardWake(directory.Root);
        wake.Ring();
        return wake;
    }
}
