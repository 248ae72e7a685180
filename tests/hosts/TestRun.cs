using System.Diagnostics;

namespace Drcm.TestHosts;

/// <summary>A run of a test program. Everything that it starts inherits its temporary directory, whose name contains
/// the name of the run. So all processes of a run can be found, even those that detach themselves. They end with the
/// run, however it ends: a waiting shell notices the death of this process.</summary>
public sealed class TestRun : IAsyncDisposable
{
    /// <summary>Runs outside of the terminal's process group, because Ctrl-C is meant only for the tests. A line of
    /// input means that the run has cleaned up; the end of the input means that the run is dead.</summary>
    private const string Cleaner = """trap '' INT TERM HUP; read -r _ || exec "$@" """;

    /// <summary>Tests that compute or block keep their threads. With one thread for each core, servers inside other
    /// tests would not answer meanwhile.</summary>
    private const int ThreadsMin = 32;

    /// <summary>The databases of a run take some GiB at a time, and a tmpfs may have half of the memory.</summary>
    private const long MemoryForFilesMin = 12L << 30;

    private const UnixFileMode OthersPass =
        UnixFileMode.UserRead
        | UnixFileMode.UserWrite
        | UnixFileMode.UserExecute
        | UnixFileMode.GroupExecute
        | UnixFileMode.OtherExecute;

    /// <summary>For hundreds of daemons that run for seconds: no write protection of code, no profile, no debugger, and
    /// no second compilation of frequent code in the first half minute.</summary>
    private static readonly (string Option, string Value)[] RuntimeOptions =
    [
        ("EnableWriteXorExecute", "0"),
        ("TieredPGO", "0"),
        ("EnableDiagnostics", "0"),
        ("TC_CallCountingDelayMs", "30000"),
    ];

    private readonly Process _cleaner;

    private TestRun(Process cleaner) => _cleaner = cleaner;

    /// <summary>An empty home directory for login shells, so that they do not run the profile of the user who runs the
    /// tests.</summary>
    public static string Home => Path.Combine(Path.GetTempPath(), "home");

    /// <summary>Creates a directory for files that are flushed thousands of times: in memory if possible.</summary>
    public static DirectoryInfo CreateInMemory() =>
        Directory.Exists(Leftovers.Memory)
            ? Directory.CreateDirectory(
                Path.Combine(Leftovers.Memory, RunName.Own.ToString(), Guid.NewGuid().ToString("N"))
            )
            : Directory.CreateTempSubdirectory("drcm-");

    /// <summary>Clears what dead runs have left, then sets the environment of everything that this process will
    /// start.</summary>
    /// <param name="isMeasured">Everything runs on a disk, and with the usual options of the runtime.</param>
    public static async Task<TestRun> BeginAsync(CancellationToken cancellationToken, bool isMeasured = false)
    {
        await Leftovers.SweepAsync(cancellationToken);
        if (!isMeasured)
            ThreadPool.SetMinThreads(ThreadsMin, ThreadsMin);
        var cleaner = StartCleaner();
        var directory = Directory.CreateDirectory(Path.Combine(Path.GetTempPath(), RunName.Own.ToString())).FullName;
        if (!isMeasured)
            await TryToKeepInMemoryAsync(directory, cancellationToken);
        File.SetUnixFileMode(directory, OthersPass);
        Environment.SetEnvironmentVariable("TMPDIR", directory);
        Environment.SetEnvironmentVariable("DRCM_HOME", Directory.CreateDirectory(Home).FullName);
        foreach (var (option, value) in isMeasured ? [] : RuntimeOptions)
            Environment.SetEnvironmentVariable("DOTNET_" + option, value);
        return new TestRun(cleaner);
    }

    public async ValueTask DisposeAsync()
    {
        await Leftovers.ClearAsync(RunName.Own, CancellationToken.None);
        await _cleaner.StandardInput.WriteLineAsync();
        await _cleaner.WaitForExitAsync();
        _cleaner.Dispose();
    }

    /// <summary>On a common disk, the copies of one test's database delay the flushes of all other tests. A container
    /// may refuse the mount even to root; the files then stay on the disk.</summary>
    private static async Task TryToKeepInMemoryAsync(string directory, CancellationToken cancellationToken)
    {
        if (Environment.IsPrivilegedProcess && GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >= MemoryForFilesMin)
            _ = await Tool.RunAsync(["mount", "-t", "tmpfs", "tests", directory], "", cancellationToken);
    }

    private static Process StartCleaner()
    {
        var start = new ProcessStartInfo("setsid") { UseShellExecute = false, RedirectStandardInput = true };
        foreach (
            var word in (string[])
                [
                    "sh",
                    "-c",
                    Cleaner,
                    "cleaner",
                    Path.Combine(AppContext.BaseDirectory, "Drcm.TestHosts"),
                    RunName.Own.ToString(),
                ]
        )
            start.ArgumentList.Add(word);
        var cleaner = Process.Start(start)!;
        cleaner.StandardInput.AutoFlush = true;
        return cleaner;
    }
}
