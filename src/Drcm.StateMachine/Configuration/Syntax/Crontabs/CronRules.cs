namespace Drcm.StateMachine.Configuration.Syntax.Crontabs;

/// <summary>What the cron of a host accepts. The common ones descend from Vixie's, and differ in details according to
/// their sources (entry.c, database.c).</summary>
public sealed record CronRules
{
    /// <summary>An unknown cron. What any of the other crons accepts may be correct.</summary>
    public static CronRules Any { get; } =
        new()
        {
            TakesDash = true,
            TakesMailOption = true,
            TakesDots = true,
            SkipsBadLines = true,
            WeekMayEndOnSunday = true,
            TakesEmptyValues = true,
        };

    /// <summary>The cron of Debian and Ubuntu. It ignores the whole file if one line is bad.</summary>
    public static CronRules Debian { get; } = new() { Name = "Debian's cron", LineCharsMax = 998 };

    /// <summary>The cron of Red Hat, SUSE and others.</summary>
    public static CronRules Cronie { get; } =
        new()
        {
            Name = "cronie",
            TakesDash = true,
            TakesMailOption = true,
            TakesDots = true,
            SkipsBadLines = true,
            WeekMayEndOnSunday = true,
            TakesEmptyValues = true,
            LineCharsMax = 131_000,
        };

    public string Name { get; private init; } = "this cron";

    /// <summary>Accepts a dash before the minute, which keeps a run out of the system's log.</summary>
    public bool TakesDash { get; private init; }

    /// <summary>Accepts <c>-n</c> before the command: output is mailed only if the command fails.</summary>
    public bool TakesMailOption { get; private init; }

    /// <summary>Accepts dots in the names of files in <c>/etc/cron.d</c>.</summary>
    public bool TakesDots { get; private init; }

    /// <summary>Ignores only the bad line, not the whole file.</summary>
    public bool SkipsBadLines { get; private init; }

    /// <summary>Accepts <c>fri-sun</c> as a range.</summary>
    public bool WeekMayEndOnSunday { get; private init; }

    /// <summary>Accepts <c>NAME=</c>. Others want <c>NAME=""</c>.</summary>
    public bool TakesEmptyValues { get; private init; }

    /// <summary>Longest command, and longest line that sets a variable, in characters. Cron drops the rest.</summary>
    public int LineCharsMax { get; private init; } = 998;

    /// <summary>True if the host has an account with this name.</summary>
    public Func<string, bool> HasUser { get; init; } = _ => true;

    /// <param name="exists">True if a file exists at a path.</param>
    /// <param name="release">Text of <c>/etc/os-release</c>; null if there is none.</param>
    public static CronRules Of(Func<string, bool> exists, string? release)
    {
        var isSuse = release?.Contains("suse", StringComparison.OrdinalIgnoreCase) == true;
        if (exists("/usr/sbin/cron"))
            return isSuse ? Cronie : Debian;
        // BusyBox has its own crond.
        return exists("/usr/sbin/crond") && release?.Contains("alpine", StringComparison.OrdinalIgnoreCase) != true
            ? Cronie
            : Any;
    }

    /// <summary>Why cron ignores a file with that name in <c>/etc/cron.d</c>; null if it reads the file.</summary>
    public CrontabFault? NameFault(string file) =>
        !TakesDots && file.Any(c => !char.IsAsciiLetterOrDigit(c) && c is not ('_' or '-'))
            ? new CrontabFault(
                0,
                $"{Name} ignores a file with this name",
                "rename the template; use letters, digits, _ and - only"
            )
            : null;
}
