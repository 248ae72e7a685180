using System.ComponentModel;
using System.Diagnostics;
using Drcm.Cli.Shell.Programs;
using Drcm.StateMachine.Configuration.Model.Uses;

namespace Drcm.Cli.Configuration;

/// <summary>Properties of this host's units. Each unit is asked for once.</summary>
internal sealed class SystemdUnits
{
    /// <summary>Most units in one call of systemctl. The name of a unit has at most 255 characters, and the kernel
    /// accepts 2 MiB of arguments.</summary>
    private const int AtOnce = 5000;

    /// <summary>Most characters of names in one question for files. More names are not given, and systemctl lists all
    /// files, which takes 5 times as long.</summary>
    private const int CharsMax = 1024 * 1024;

    private const string ServiceSuffix = ".service";

    /// <summary>systemctl answers within milliseconds, or hangs.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>More time for each unit. systemd reads the files of a unit that is not running, which takes up to 20 ms
    /// on a busy host.</summary>
    private static readonly TimeSpan TimeoutPerUnit = TimeSpan.FromMilliseconds(100);

    private static readonly string[] Suffixes =
    [
        ServiceSuffix,
        ".target",
        ".socket",
        ".timer",
        ".path",
        ".mount",
        ".automount",
        ".swap",
        ".slice",
        ".scope",
        ".device",
    ];

    private readonly Dictionary<string, string?> _shown = new(StringComparer.Ordinal);

    /// <summary>systemctl hangs; it is not called again.</summary>
    private bool _isSilent;

    /// <summary>Lines <c>Property=value</c>; null: this host does not run systemd, or systemd does not
    /// answer.</summary>
    public string? Show(string unit)
    {
        if (!_shown.ContainsKey(unit))
            Load([unit]);
        return _shown[unit];
    }

    /// <summary>Asks for many units at once, and only for those that have a file: systemd takes 50 times as long to
    /// show others.</summary>
    public void Load(IEnumerable<string> units)
    {
        string[] all = [.. units.Distinct()];
        if (all.Length == 0)
            return;
        string[] names =
        [
            .. all.Where(u => !IsPattern(u))
                .SelectMany(FilesOf)
                .Distinct()
                .Select(f => f.Replace("\\", "\\\\", StringComparison.Ordinal)),
        ];
        if (names.Sum(n => n.Length + 1) > CharsMax)
            names = [];
        var files = Run(["list-unit-files", "--no-legend", "--no-pager", "--", .. names], Timeout)
            ?.Split('\n')
            .Select(l => l.Split(' ')[0])
            .ToHashSet(StringComparer.Ordinal);
        foreach (var unit in all)
            _shown[unit] = files is null ? null : $"{HostUses.UnitNotFound}\n";
        if (files is null)
            return;
        foreach (var some in all.Where(u => !IsPattern(u) && FilesOf(u).Any(files.Contains)).Chunk(AtOnce))
            ShowAll(some);
        // Several units may match a pattern, so the answer to each is read on its own.
        foreach (var pattern in all.Where(IsPattern))
            ShowAll([pattern]);
    }

    private void ShowAll(string[] units)
    {
        if (units.Length == 0)
            return;
        // The answer has one block for each unit, in the order of the units, with an empty line between them.
        var blocks = (
            Run(
                ["show", "--no-pager", $"--property={string.Join(',', HostUses.Properties)}", "--", .. units],
                Timeout + (TimeoutPerUnit * units.Length)
            ) ?? ""
        )
            .TrimEnd('\n')
            .Split("\n\n");
        if (blocks.Length == units.Length || units.Length == 1)
        {
            foreach (var (unit, block) in units.Zip(blocks))
                _shown[unit] = block.Length > 0 ? block + "\n" : null;
            return;
        }
        // If systemd refuses one name, the whole answer ends. Halves find that name with few calls.
        ShowAll(units[..(units.Length / 2)]);
        ShowAll(units[(units.Length / 2)..]);
    }

    /// <summary>Files that a unit may come from: its own, or that of its template. <c>postgresql@15-main</c> is made
    /// from <c>postgresql@.service</c>.</summary>
    private static string[] FilesOf(string unit)
    {
        var suffix = Array.Find(Suffixes, s => unit.EndsWith(s, StringComparison.Ordinal));
        var name = suffix is null ? unit : unit[..^suffix.Length];
        var own = $"{name}{suffix ?? ServiceSuffix}";
        var at = name.IndexOf('@', StringComparison.Ordinal);
        return at < 0 ? [own] : [own, $"{name[..(at + 1)]}{suffix ?? ServiceSuffix}"];
    }

    /// <summary>True if systemctl reads the name as a pattern for units. No unit has such a name.</summary>
    private static bool IsPattern(string unit) => unit.AsSpan().ContainsAny("*?[");

    /// <summary>Output of systemctl; null: this host does not run systemd, or systemd does not answer.</summary>
    private string? Run(string[] arguments, TimeSpan timeout)
    {
        if (_isSilent || !Directory.Exists("/run/systemd/system"))
            return null;
        try
        {
            var run = ProgramRun.ToEnd(new ProcessStartInfo("systemctl", arguments), timeout);
            _isSilent = run.Exit is null;
            // 1 without a message: no unit file has such a name.
            return run.Exit == 0 || (run.Exit == 1 && run.Errors.Length == 0) ? run.Output : null;
        }
        catch (Win32Exception)
        {
            return null;
        }
    }
}
