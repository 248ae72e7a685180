using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Keepalived;

/// <summary>Lists every line in the files of all nodes that the import has not used. A line that several files have
/// counts once.</summary>
internal sealed class KeepalivedRest(ImportedCluster cluster)
{
    private readonly HashSet<(string Owner, string Text)> _used = [];

    /// <summary>Settings of VRRP, and what drcm does anyway: it announces floating addresses, and follows the links of
    /// their interfaces.</summary>
    private static readonly string[] Usual =
    [
        "accept",
        "advert_int",
        "debug",
        "garp_",
        "preempt",
        "priority",
        "router_id",
        "state",
        "version",
        "virtual_router_id",
        "vrrp_garp_",
        "vrrp_gna_",
        "vrrp_iptables",
        "vrrp_ipsets",
        "vrrp_mcast_group",
        "vrrp_skip_check_adv_addr",
        "vrrp_strict",
        "vrrp_version",
        "mcast_dst_ip",
        "enable_script_security",
        "script_user",
        "smtp_connect_timeout",
    ];

    /// <summary>What to do about lines whose name begins so.</summary>
    private static readonly (string Name, string Hint)[] Hints =
    [
        ("notification_email", "mail is sent by [CM_ALERTS], the same on every node (docs/alerts.md)"),
        ("smtp_", "mail is sent by [CM_ALERTS], the same on every node (docs/alerts.md)"),
        ("include", "is not followed; give a file that has everything"),
        ("notify_fault", "a node with a fault hands over what it has; there is no script for that"),
        ("dont_track_primary", "an address always leaves an interface without a carrier"),
        ("timeout", "a check may take as long as its check_interval"),
        ("delay", "a process that has ended counts at once, and again after rise good looks"),
        ("terminate_delay", "a process that has ended counts at once"),
        ("quorum", "one process with the name is enough"),
        ("track_bfd", "a program that asks the BFD daemon can be a check (docs/checks.md)"),
        ("vrrp_script", "no instance uses it"),
        ("vrrp_track_", "no instance uses it"),
    ];

    public void List(ImmutableArray<ImmutableArray<KeepalivedEntry>> files)
    {
        var all = files.SelectMany(f => f);
        var entries = all.SelectMany(e => e.Name == "global_defs" ? e.Block : [e]).ToArray();
        foreach (var entry in entries)
            Note(entry, "");
        foreach (var entry in entries)
            List(entry, "");
    }

    private void Note(KeepalivedEntry entry, string owner)
    {
        if (entry.IsTouched && !entry.Unused.Any())
            _used.Add((owner, entry.Text));
        foreach (var inner in entry.Block)
            Note(inner, Inner(entry, owner));
    }

    private static string Inner(KeepalivedEntry entry, string owner)
    {
        var isNamed =
            entry.Name.StartsWith("vrrp_", StringComparison.Ordinal)
            || (owner.Length == 0 && KeepalivedTracked.Blocks.Contains(entry.Name));
        return isNamed ? entry.Value : owner;
    }

    private static bool IsUsual(string text) =>
        Array.Exists(Usual, u =>
            u.EndsWith('_') ? text.StartsWith(u, StringComparison.Ordinal) : text.Split(' ')[0] == u
        );

    /// <param name="owner">Name of the block around the entry; empty: none.</param>
    private void List(KeepalivedEntry entry, string owner)
    {
        var rest = string.Join(' ', entry.Unused);
        if (!entry.IsTouched)
        {
            if (!IsUsual(rest) && !_used.Contains((owner, entry.Text)))
                Leave(rest, entry, owner);
            return;
        }
        if (rest.Length > 0)
            Leave(rest, entry, $"{entry.Name}{(owner.Length > 0 ? $" of {owner}" : "")}");
        foreach (var inner in entry.Block)
            List(inner, Inner(entry, owner));
    }

    private void Leave(string text, KeepalivedEntry entry, string owner)
    {
        var hint = Hints.FirstOrDefault(h => text.StartsWith(h.Name, StringComparison.Ordinal)).Hint;
        var lines = entry.All.Skip(1).Select(e => e.Text);
        var content = entry.IsTouched || entry.Block.IsEmpty ? "" : $" {{ {string.Join("; ", lines)} }}";
        cluster.Leave(
            $"{Secrets.Shown(text + content)}{(owner.Length > 0 ? $" of {owner}" : "")}: {hint ?? "has no counterpart"}"
        );
    }
}
