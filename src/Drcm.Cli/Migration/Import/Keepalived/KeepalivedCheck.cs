using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Keepalived;

/// <summary>Converts a block that says what keepalived tracks (<c>vrrp_script</c>, <c>vrrp_track_process</c>,
/// <c>vrrp_track_file</c>) to a check.</summary>
/// <param name="user">The account under which keepalived runs the scripts of the same file.</param>
internal sealed class KeepalivedCheck(KeepalivedEntry definition, KeepalivedUser user)
{
    private const int CountMax = 100;
    private const double IntervalMin = 0.2;
    private const double IntervalMax = 3600;

    /// <summary>Words that turn a check into its opposite, or ask for more than the name of a process.</summary>
    private static readonly string[] WithoutEqual = ["param_match", "full_command", "quorum_max"];

    /// <param name="weight">0: a node where it is bad cannot have the address.</param>
    /// <returns>Null: no check asks the same.</returns>
    public ImportedCheck? Of(string nickname, int weight)
    {
        if (definition.Block.Any(e => WithoutEqual.Contains(e.Name)))
            return null;
        var (target, options) = definition switch
        {
            _ when definition.Find("script") is { } script => (Program(script), Times()),
            _ when definition.Find("process") is { Words: [_, var name] } => ($"process {name}", AfterStart()),
            _ when definition.Find("file") is { } file => (Number(file.Value, weight), []),
            _ => ("", []),
        };
        if (CheckTarget.Parse(target) is null)
            return null;
        definition.Use();
        foreach (var entry in definition.Block.Where(IsMeant))
            entry.Use();
        return new ImportedCheck(nickname, target, [.. options]);
    }

    /// <summary>True for what the check says in its own way. Before the first look, it is bad, as with
    /// <c>init_fail</c>.</summary>
    private static bool IsMeant(KeepalivedEntry entry) =>
        entry.Name is "script" or "process" or "file" or "weight" or "init_fail"
        || entry is { Name: "init_file", Value: "" or "0" };

    private string Program(KeepalivedEntry script)
    {
        var target = CommandCheck.Of(string.Join(' ', script.Words.Skip(1)));
        var own = definition.Find("user");
        own?.Use();
        if (CheckTarget.Parse(target) is not { Kind: CheckKind.Program })
            return target;
        return user.Of(own?.Words.RemoveAt(0) ?? []).Split(':') is [not "root" and var name, var group]
            ? $"/usr/bin/setpriv --reuid={name} --regid={group} --init-groups {target}"
            : target;
    }

    /// <summary>keepalived looks every second, and a single look decides.</summary>
    private IEnumerable<string> Times()
    {
        if (definition.Find("interval") is { } interval)
        {
            interval.Use();
            if (definition.Find("timeout") is { } timeout && timeout.Value == interval.Value)
                timeout.Use();
            var seconds = Math.Clamp(Seconds(interval), IntervalMin, IntervalMax);
            yield return string.Create(CultureInfo.InvariantCulture, $"check_interval={seconds:0.###}");
        }
        yield return $"fall={Count("fall")}";
        yield return $"rise={Count("rise")}";
    }

    /// <summary>A process that was started counts after this delay.</summary>
    private IEnumerable<string> AfterStart()
    {
        var delay = definition.Find("fork_delay");
        delay?.Use();
        var seconds = Math.Ceiling(Seconds(delay ?? definition.Find("delay")));
        return seconds > 0 ? [$"rise={(int)Math.Min(seconds, CountMax)}"] : [];
    }

    /// <summary>The file has a number, which keepalived multiplies by the weight and adds to the priority. No file
    /// means 0.</summary>
    private static string Number(string path, int weight)
    {
        var bad =
            weight == 0 ? "[1-9]"
            : weight > 0 ? "^-[1-9]"
            : "^[1-9]";
        return $"/bin/sh -c {ShellWords.Quoted($"! grep -qs \"{bad}\" {ShellWords.Quoted(path)}")}";
    }

    private int Count(string name)
    {
        var entry = definition.Find(name);
        entry?.Use();
        _ = int.TryParse(entry?.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var count);
        return Math.Clamp(count, 1, CountMax);
    }

    private static double Seconds(KeepalivedEntry? entry) =>
        double.TryParse(entry?.Value, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
            ? seconds
            : 0;
}
