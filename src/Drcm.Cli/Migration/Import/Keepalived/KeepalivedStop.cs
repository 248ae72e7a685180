namespace Drcm.Cli.Migration.Import.Keepalived;

/// <summary>Finds check scripts that give the address up by stopping keepalived, as those of many guides do. They exit
/// with 0, so drcm would move nothing.</summary>
internal static class KeepalivedStop
{
    private const string Remedy = "only its exit code counts now, so let it exit with 1 instead";

    private static readonly char[] Separators = [.. " \t\r\"'`;&|()[]<>,"];

    /// <param name="command">The command of a <c>vrrp_script</c>.</param>
    /// <param name="read">Returns the text of a file of this host, or null.</param>
    public static IEnumerable<string> Warnings(string command, Func<string, string?> read)
    {
        if (IsIn(command))
            yield return $"its command seems to stop keepalived; {Remedy}";
        foreach (var path in WordsOf(command).Where(IsScript))
        {
            if (read(path) is not { } text)
                yield return $"{path} cannot be read here; see whether it stops keepalived: {Remedy}";
            else if (Array.FindIndex(text.Split('\n'), IsIn) is >= 0 and var index)
                yield return $"line {index + 1} of {path} seems to stop keepalived; {Remedy}";
        }
    }

    /// <summary>Whether a word of the command is a script of the site, and not a program of the system.</summary>
    private static bool IsScript(string word, int position) =>
        word.StartsWith('/')
        && !word.StartsWith("/dev/", StringComparison.Ordinal)
        && (
            Path.GetExtension(word) is ".sh" or ".py" or ".pl"
            || (position == 0 && Path.GetDirectoryName(word) is not ("/bin" or "/sbin" or "/usr/bin" or "/usr/sbin"))
        );

    private static bool IsIn(string line)
    {
        var names = WordsOf(line).TakeWhile(word => word[0] != '#').Select(word => word.Split('/')[^1]).ToList();
        return names.Exists(name => name is "keepalived" or "keepalived.service" or "keepalived.pid")
            && names.Exists(name => name is "stop" or "restart" or "kill" or "pkill" or "killall");
    }

    private static string[] WordsOf(string line) => line.Split(Separators, StringSplitOptions.RemoveEmptyEntries);
}
