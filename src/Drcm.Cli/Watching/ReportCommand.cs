namespace Drcm.Cli.Watching;

/// <summary><c>drcm report</c>: replaces itself with <c>drcmd report</c>, because only that program can ask other nodes
/// without a daemon, and can read the history.</summary>
internal static class ReportCommand
{
    public static Command Create()
    {
        var file = new Argument<string?>("FILE")
        {
            Description = "the archive to write; default: drcm-report-DATE-TIME.tar.gz",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var json = CommonOptions.Json();
        Option<string>[] passed =
        [
            CommonOptions.Config(),
            new("--node") { Description = "this host's nodename; default: found by its host name", HelpName = "NODE" },
            new("--log-dir") { Description = "this host's logs; default: log_dir of cm.cfg", HelpName = "DIR" },
            new("--spool-dir") { Description = "this host's spool; default: spool_dir of cm.cfg", HelpName = "DIR" },
        ];
        var command = new Command(
            "report",
            "collect logs, state, configuration and history of all nodes in one archive, without secrets"
        )
        {
            file,
            json,
        };
        foreach (var option in passed)
            command.Add(option);
        command.SetBody(parsed =>
            LogCommand.Become(
                parsed.Terminal,
                [
                    "report",
                    .. parsed.GetValue(file) is { } path ? [$"--output={path}"] : (string[])[],
                    .. parsed.GetValue(json) ? ["--json"] : (string[])[],
                    .. passed.Where(o => parsed.GetValue(o) is not null).Select(o => $"{o.Name}={parsed.GetValue(o)}"),
                ]
            )
        );
        return command;
    }
}
