namespace Drcm.Cli.Migration.Import;

/// <summary>What to type instead of a command of pcs, crm, patronictl or kubectl.</summary>
internal static class ForeignWords
{
    private const string Edit = "use drcm config edit";

    /// <summary>The first row that matches counts. A row without a family holds for all families.</summary>
    internal static ImmutableArray<(string Family, string Words, string Remedy)> Table { get; } =
    [
        ("", "unstandby online uncordon", "use drcm node activate NODE"),
        ("", "cleanup refresh", "use drcm resource clear RESOURCE"),
        ("", "drain cordon", "use drcm node standby NODE, which also moves its resources away"),
        ("node", "add", "use drcm node invite, which prints the command for the new host"),
        ("node", "delete", "use drcm node remove NODE"),
        ("cluster", "destroy", "use drcm cluster stop, then disable the service on each host"),
        ("drcm", "get", "use drcm status"),
        ("drcm", "describe", "use drcm why NAME"),
        ("node", "disable", "use drcm node standby NODE"),
        ("node", "enable", "use drcm node activate NODE"),
        ("cluster", "enable disable", "that is a job of systemctl, for the unit drcm"),
        ("cluster", "node", "use drcm node invite to add one, or drcm node remove NODE"),
        ("cluster", "setup", "use drcm cluster init"),
        ("postgres", "start", "use drcm resource start RESOURCE"),
        ("postgres", "stop", "use drcm resource stop RESOURCE"),
        ("", "disable", "use drcm resource stop RESOURCE"),
        ("", "enable", "use drcm resource start RESOURCE"),
        ("", "ban migrate relocate", "use drcm resource move RESOURCE NODE"),
        ("", "unban unmove unmigrate", "use drcm resource move RESOURCE, without a node"),
        ("", "unmanage pause", "use drcm maintenance on, or drcm maintenance on NAME"),
        ("", "manage resume unmaintenance", "use drcm maintenance off, or drcm maintenance off NAME"),
        ("", "failcount", "use drcm why RESOURCE"),
        ("postgres", "list topology", "use drcm postgres status"),
        ("postgres", "history", "use drcm events tail --type database.promoted"),
        ("drcm", "list topology", "use drcm status, or drcm postgres status"),
        ("node", "list show status", "use drcm status"),
        ("resource", "list show status", "use drcm status"),
        ("cluster", "list show status", "use drcm status"),
        (
            "",
            "failover promote",
            "use drcm postgres switchover NICKNAME NODE, or drcm node standby NODE. "
                + "If the primary is lost and no standby has all commits, use drcm postgres accept-loss NICKNAME NODE"
        ),
        ("", "stonith fence", "if you have switched a node off, use drcm node confirm-down NODE"),
        ("", "show-config", "use drcm config show"),
        ("resource", "create add update delete remove group meta", Edit),
        ("", "property", $"for maintenance-mode, use drcm maintenance on or off; otherwise {Edit}"),
        ("", "edit-config constraint configure", Edit),
    ];

    /// <summary>The command line with drcm's word in place of one of kubectl that means the same.</summary>
    public static string[] Translated(string[] args) =>
        args switch
        {
            ["node", "drain", .. var rest] => ["node", "standby", .. rest],
            ["node", "uncordon", .. var rest] => ["node", "activate", .. rest],
            _ => args,
        };

    /// <param name="path">All words of a command: <c>drcm cluster stop</c>.</param>
    /// <returns>Null: the option is not known from elsewhere either.</returns>
    public static string? RemedyForOption(string path, string option) =>
        (path, option) switch
        {
            ("drcm cluster stop" or "drcm cluster start", "--all") => $"leave it out: {path} acts on all nodes",
            ("drcm postgres switchover", "--candidate" or "--leader" or "--primary" or "--master") =>
                $"use {path} NICKNAME NODE, with the node that is to get the primary",
            _ => null,
        };

    /// <param name="family">The last word that drcm knows: <c>drcm</c>, <c>node</c>.</param>
    /// <returns>Null: the word is not known from elsewhere either.</returns>
    public static string? Remedy(string family, string word) =>
        Table
            .Where(row => (row.Family.Length == 0 || row.Family == family) && row.Words.Split(' ').Contains(word))
            .Select(row => row.Remedy)
            .FirstOrDefault();
}
