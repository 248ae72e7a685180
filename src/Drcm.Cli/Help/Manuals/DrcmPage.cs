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
            .Section("DAILY COMMANDS");
        foreach (var (words, arguments) in CommandGuide.Daily.SelectMany(group => group.Commands))
            page.Item($"drcm {words} {arguments}".TrimEnd(), CommandGuide.Of($"drcm {words}")!.Summary);
        page.Section("COMMON OPTIONS").Text("All commands that ask the daemon accept these options.");
        foreach (var option in SocketArguments.Common)
            page.Item(CommandTree.Term(option), CommandTree.Meaning(option));
        var entries = CommandTree.Of(root).ToDictionary(entry => entry.Path, StringComparer.Ordinal);
        foreach (var (title, guides) in CommandGuide.Chapters)
        {
            page.Section(title.ToUpperInvariant());
            foreach (var guide in guides)
                Add(page, entries[$"drcm {guide.Words}"], guide);
        }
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

    private static void Add(Roff page, CommandTree.Entry entry, CommandGuide.Entry guide)
    {
        page.Subsection(entry.Usage).Text(entry.Command.Description ?? "").Example(string.Join('\n', guide.Examples));
        foreach (var argument in entry.Command.Arguments)
            page.Item(argument.Name, argument.Description ?? "");
        foreach (var option in entry.OwnOptions)
            page.Item(CommandTree.Term(option), CommandTree.Meaning(option));
    }
}
