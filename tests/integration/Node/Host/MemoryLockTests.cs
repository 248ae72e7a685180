using Drcm.Integration.Tests.Node.Protection;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.Node.Protection.Guarding;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host;

/// <summary>No page of the programs or their libraries has to be read from a disk later.</summary>
[Calm]
public sealed class MemoryLockTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Daemon_Started_HasAllItsFilesInMemoryAlsoALibraryThatItLoadsLater()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root may lock that much");
        using var cluster = new LoopbackCluster();
        cluster.Start(1, cluster.Text([1]));
        await cluster.UntilAtHomeAsync(1, [1], Test);

        await UntilLockedAsync(DaemonIn(Path.GetDirectoryName(cluster.Socket(1))!), "sqlite3");
    }

    [Fact]
    public async Task Guard_Started_HasAllItsFilesInMemory()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root may lock that much");
        using var run = new GuardRun();
        Assert.Null(GuardStarter.Start(TestPrograms.Daemon, run.RunDir));
        await run.UntilAsync("the guard is there", () => run.IsGuardAlive, Test);

        await UntilLockedAsync(run.GuardId, "libc.so");
    }

    private static unsafe int DaemonIn(string runDir)
    {
        using var memory = new GuardMemory(runDir, Drcm.Node.Spool.Identity.IdentityReader.ReadBootId());
        return (int)memory.Header->DaemonId;
    }

    private static Task UntilLockedAsync(int process, string library) =>
        Wait.UntilAsync(
            $"{library} is loaded, and the code is locked",
            () =>
                Mappings(process).ToArray() is var all
                && all.Any(m => m.Path.Contains(library, StringComparison.Ordinal))
                && all.All(m => m.IsLocked),
            Test,
            () => Task.FromResult(string.Join('\n', Mappings(process).Where(m => !m.IsLocked)))
        );

    /// <summary>The private parts of the program and of the native libraries: code, constants and data.</summary>
    private static IEnumerable<(string Path, bool IsLocked)> Mappings(int process)
    {
        var (path, size, resident) = ("", "", "");
        foreach (var line in File.ReadAllLines($"/proc/{process}/smaps"))
        {
            var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (!words[0].EndsWith(':'))
                path = words is [_, ['r', _, _, 'p'], _, _, not "0", var name, ..] ? name : "";
            else if (words[0] == "Size:")
                size = words[1];
            else if (words[0] == "Rss:")
                resident = words[1];
            else if (words[0] == "VmFlags:" && path.Length > 0 && !path.EndsWith(".dll", StringComparison.Ordinal))
                yield return (path, size == resident && words.Contains("lo"));
        }
    }
}
