using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Keepalived;

/// <summary>Converts keepalived's mail settings to a row of <c>[CM_ALERTS]</c>.</summary>
internal static class KeepalivedMail
{
    /// <param name="entries">The files of all nodes. The row has the recipients of all, and the sender and server of
    /// the first. Others remain in the list of what is left.</param>
    public static void Add(ImportedCluster cluster, ImmutableArray<KeepalivedEntry> entries)
    {
        var globals = entries.Where(e => e.Name == "global_defs").SelectMany(e => e.Block).ToArray();
        var lists = globals.Where(e => e.Name == "notification_email").ToArray();
        string[] to = [.. lists.SelectMany(l => l.Block).SelectMany(e => e.Words).Select(Bare).Distinct()];
        if (to.Length == 0)
            return;
        foreach (var list in lists)
            list.Done();
        var row = new List<string> { "mail", $"to={string.Join(' ', to)}" };
        if (Take(globals, "notification_email_from") is { } sender)
            row.Add($"from={Bare(sender.Value)}");
        var server = Take(globals, "smtp_server");
        if (server is not null)
        {
            var host = server.Value.Contains(':', StringComparison.Ordinal) ? $"[{server.Value}]" : server.Value;
            row.Add(server.Words is [_, _, var port, ..] ? $"relay={host}:{port}" : $"relay={host}");
        }
        cluster.Rows.Add(("CM_ALERTS", QuotedValue.Join(row)));
        cluster.Carry("the mail settings as a row of [CM_ALERTS]: drcm mails incidents, not each move of an address");
        var switches = entries.SelectMany(e => e.Block).Where(IsSwitchedOn).ToArray();
        foreach (var entry in switches)
            entry.Use();
        if (switches.Length == 0 || server is null)
            cluster.Leave(
                "mail: keepalived sent none about addresses, because smtp_alert or smtp_server is missing. "
                    + "drcm will send alerts; remove the row of [CM_ALERTS] if its addresses are only examples"
            );
    }

    private static bool IsSwitchedOn(KeepalivedEntry entry) =>
        entry.Name is "smtp_alert" or "smtp_alert_vrrp" && entry.Value is "" or "true" or "on" or "yes";

    private static KeepalivedEntry? Take(KeepalivedEntry[] globals, string name)
    {
        var entry = Array.Find(globals, e => e.Name == name && e.Value.Length > 0);
        entry?.Use();
        return entry;
    }

    /// <summary>The address in <c>Name &lt;address&gt;</c>.</summary>
    private static string Bare(string address) => address.Split('<')[^1].TrimEnd('>');
}
