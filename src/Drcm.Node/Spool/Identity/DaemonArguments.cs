using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Spool.Identity;

/// <summary>The command line of <c>drcmd</c> (docs/man/drcmd.8).</summary>
internal sealed record DaemonArguments
{
    public const string Usage = """
        Usage: drcmd [--config FILE] [--node NODENAME] [--run-dir DIR] [--log-dir DIR] [--spool-dir DIR]
               drcmd ask --config FILE      status of every node, over the network: one JSON object per line
               drcmd ready --config FILE    what every node lacks for a takeover, or for the cm.cfg on stdin; the same form
               drcmd log verify|inspect …   (drcmd log --help)
               drcmd audit …                (drcmd audit --help)
               drcmd cron-exec …            (drcmd cron-exec --help)
               drcmd guard …                (drcmd guard --help)

          --config FILE      cluster configuration (default /etc/drcm/cm.cfg); the auth key is .auth/authkey beside it
          --node NODENAME    nodename of this host in [CM_NODE] (default: the node whose hostname is `uname -n`)
          --run-dir DIR      overrides run_dir of the configuration
          --log-dir DIR      overrides log_dir
          --spool-dir DIR    overrides spool_dir
          --log-file FILE    overrides logfile: a file in log_dir, or a path
          --log-level N      overrides log_level: 0 warnings and errors, 1 events, 2 also what was ignored or refused, 4 also the log's engine
          --log-file-clear   start a new log file; the old one becomes FILE.1
          --log-disable      write no log file; standard output still has the same lines
          --debug, --debug-level N
                             log level of at least 2 and at least N
          --version          print the version and exit
          --help             print this and exit

        `drcm config check` reports the errors of a configuration before you start the daemon.
        """;

    private const string DefaultConfig = "/etc/drcm/cm.cfg";

    public string ConfigFile { get; private init; } = DefaultConfig;

    public string? Node { get; private init; }

    public string? RunDir { get; private init; }

    public string? LogDir { get; private init; }

    public string? SpoolDir { get; private init; }

    /// <summary>Applies the logging options of the command line, which override those of cm.cfg, as in the
    /// original.</summary>
    public Func<LocalSettings, LocalSettings> Logging { get; private init; } = local => local;

    public bool WantsHelp { get; private init; }

    public bool WantsVersion { get; private init; }

    /// <exception cref="StartupException">An unknown option, or one without its value.</exception>
    public static DaemonArguments Parse(string[] words)
    {
        var arguments = new DaemonArguments();
        var options = new OptionWords(words, Bad);
        while (options.Next())
        {
            // The DataReel Cluster Manager, whose ARGS may still be in use, accepts capitals as well.
            var name = options.Name.StartsWith("--", StringComparison.Ordinal)
                ? options.Name.ToLowerInvariant()
                : options.Name;
            if (name is "--help" or "--?" or "-h" or "-?")
                return arguments with { WantsHelp = true };
            if (name is "--version" or "--ver")
                return arguments with { WantsVersion = true };
            if (LogFlag(name, options.Inline) is { } flag)
            {
                arguments = arguments.Also(flag);
                continue;
            }
            var value = options.Value();
            arguments = name switch
            {
                // An empty value means the default file, because a settings file of the service may contain an empty
                // CFGFILE=.
                "--config" or "--config-file" => arguments with
                {
                    ConfigFile = Path.GetFullPath(value.Length > 0 ? value : DefaultConfig),
                },
                "--node" => arguments with { Node = value },
                "--run-dir" => arguments with { RunDir = Path.GetFullPath(value) },
                "--log-dir" => arguments with { LogDir = Path.GetFullPath(value) },
                "--spool-dir" => arguments with { SpoolDir = Path.GetFullPath(value) },
                "--log-file" => arguments.Also(local => local with { LogFileName = value, EnableLogging = true }),
                "--log-level" => arguments.Also(Level(name, value, (local, level) => local with { LogLevel = level })),
                "--debug-level" => arguments.Also(
                    Level(name, value, (local, level) => local with { Debug = level > 0, DebugLevel = level })
                ),
                "--verbose-level" => arguments.Also(
                    Level(name, value, (local, level) => local with { VerboseLevel = level })
                ),
                _ => throw Bad($"unknown option {name}"),
            };
        }
        return arguments;
    }

    private DaemonArguments Also(Func<LocalSettings, LocalSettings> change)
    {
        var before = Logging;
        return this with { Logging = local => change(before(local)) };
    }

    /// <summary>Logging options. They need no value; <c>--debug=N</c> and <c>--verbose=N</c> set a level.</summary>
    private static Func<LocalSettings, LocalSettings>? LogFlag(string name, string? inline) =>
        name switch
        {
            "--log-file-clear" => local => local with { ClearLog = true },
            "--log-disable" => local => local with { EnableLogging = false },
            "--debug" or "-d" or "-D" => Level(name, inline ?? "1", (local, level) =>
                local with
                {
                    Debug = level > 0,
                    DebugLevel = level,
                }
            ),
            "--verbose" or "-v" or "-V" => Level(name, inline ?? "1", (local, level) =>
                local with
                {
                    Verbose = level > 0,
                    VerboseLevel = level,
                }
            ),
            _ => null,
        };

    private static Func<LocalSettings, LocalSettings> Level(
        string name,
        string text,
        Func<LocalSettings, int, LocalSettings> set
    ) =>
        text is [>= '0' and <= '5']
            ? local => set(local, text[0] - '0')
            : throw Bad($"{name} {text}: write a level from 0 to 5");

    private static StartupException Bad(string what) => new(what, "drcmd --help lists the options");
}
