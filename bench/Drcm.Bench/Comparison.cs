using System.Diagnostics;

namespace Drcm.Bench;

/// <summary>Runs one benchmark with two sets of programs in turn. Figures of different hours cannot be compared: the
/// machine changes more than most programs do.</summary>
internal static class Comparison
{
    private const int Rounds = 3;

    /// <param name="folders">Each as in <c>DRCM_PROGRAMS</c>.</param>
    public static async Task<int> RunAsync(string[] folders, string[] benchmark)
    {
        foreach (var (round, folder) in Enumerable.Range(1, Rounds).SelectMany(_ => folders, (r, f) => (r, f)))
        {
            Console.WriteLine($"== round {round} of {Rounds}: {folder}");
            using var run = Process.Start(
                new ProcessStartInfo(Environment.ProcessPath!, benchmark)
                {
                    Environment = { ["DRCM_PROGRAMS"] = folder },
                }
            )!;
            await run.WaitForExitAsync();
            if (run.ExitCode != 0)
                return run.ExitCode;
        }
        return 0;
    }
}
