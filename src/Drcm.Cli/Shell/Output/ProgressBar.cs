namespace Drcm.Cli.Shell.Output;

/// <summary><c>[#####...............] 25 %</c>.</summary>
internal static class ProgressBar
{
    private const int Chars = 20;

    public static string Of(int percent)
    {
        var done = percent * Chars / 100;
        return $"[{new string('#', done)}{new string('.', Chars - done)}] {percent} %";
    }
}
