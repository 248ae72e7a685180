using Drcm.Cli.Help.Completion;

namespace Drcm.Cli.Help.Manuals;

/// <summary>The manual page drcm(1), generated from the command tree that also parses the command line.</summary>
internal static class DrcmPage
{
    public static string Of(RootCommand root)
    {
        var page = new Roff("DRCM", 1, VersionCommand.Own)
            .Section("NAME")
            .Text("drcm - manages a cluster of drcmd: status, reasons, history, configuration and operator commands")
            .Section("SYNOPSIS")
            .Text("drcm COMMAND [OPTION]...")
            .Section("DESCRIPTION")
            .Text(
                "drcmd(8) keeps a group of servers available when some of them fail. drcm asks the daemon of this node "
                    + "over its control socket. Commands that change something are "
                    + "forwarded to the leader. config check, config template and demo need no daemon; "
                    + "log and audit read this node's disk."
            )
            .Section("COMMANDS");
        foreach (var entry in CommandTree.Of(root).Skip(1).Where(e => !e.Subcommands.Any() || e.Options.Any()))
            Add(page, entry);
        return page.Section("EXIT STATUS")
            .Item("0", "success")
            .Item("1", "refused or failed")
            .Item("2", "wrong usage, or warnings")
            .Item("3", "no quorum, or no daemon")
            .Paragraph("drcm status --check answers as a Nagios plugin does: 0 good, 1 warning, 2 critical, 3 unknown.")
            .Section("FILES")
            .Item("/etc/drcm/cm.cfg", "the configuration, the same on every node: cm.cfg(5)")
            .Item("/etc/drcm/.auth/authkey", "the cluster's secret")
            .Item("/run/drcm/drcm.sock", "the control socket, for root and cluster_group")
            .Item("/var/log/drcm", "drcm.log, and a log for each kind of resource")
            .Item("/var/spool/drcm", "the replicated log, promises, and audit.db: keep it when you reinstall")
            .Section("ENVIRONMENT")
            .Item("NO_COLOR", "no colours")
            .Section("SEE ALSO")
            .Text("drcmd(8), drcm_server(8), cm.cfg(5)")
            .ToString();
    }

    private static void Add(Roff page, CommandTree.Entry entry)
    {
        var arguments = entry.Command.Arguments.Select(a =>
            a.Arity.MinimumNumberOfValues == 0 ? $" [{a.Name}]" : $" {a.Name}"
        );
        page.Subsection(entry.Path + string.Concat(arguments)).Text(entry.Command.Description ?? "");
        foreach (var argument in entry.Command.Arguments)
            page.Item(argument.Name, argument.Description ?? "");
        foreach (var option in entry.Options)
        {
            var value = CommandTree.ValueName(option) is { } name ? $" {name}" : "";
            page.Item(string.Join(", ", CommandTree.Spellings(option)) + value, option.Description ?? "");
        }
    }
}
