namespace Drcm.Cli.Migration.Original;

/// <summary>The command line of the original's <c>drcm_server</c>.</summary>
internal sealed class ServerArguments
{
    /// <summary>Most pings of one node. The original has no limit.</summary>
    private const int PingsMax = 10_000;

    public string ConfigFile { get; private set; } = CommonOptions.DefaultConfig;

    public bool WantsHelp { get; private set; }

    public bool WantsVersion { get; private set; }

    public bool ChecksConfig { get; private set; }

    /// <summary>True: asks a cluster. False: the program becomes the daemon.</summary>
    public bool IsClient { get; private set; }

    /// <summary>Command of the client; null: it opens the console.</summary>
    public string? Command { get; private set; }

    /// <summary><c>-n</c>: nodename, address, hostname or <c>localhost</c>; null: the whole cluster.</summary>
    public string? Node { get; private set; }

    /// <summary><c>-c</c>.</summary>
    public int PingCount { get; private set; } = 1;

    /// <summary>Directory of the daemon's socket; null: that of the configuration.</summary>
    public string? RunDir { get; private set; }

    /// <summary>Arguments for the daemon.</summary>
    public List<string> DaemonWords { get; } = [];

    /// <exception cref="FormatException">An unknown option or an invalid value; the message names it.</exception>
    public static ServerArguments Parse(string[] words)
    {
        var arguments = new ServerArguments();
        var daemon = arguments.DaemonWords;
        for (var i = 0; i < words.Length; i++)
        {
            var (name, inline) = Split(words[i]);
            string Value() =>
                inline ?? (i + 1 < words.Length ? words[++i] : throw new FormatException($"{name} needs a value"));
            switch (name)
            {
                case "--help" or "--?" or "-h" or "-?" or "-help":
                    arguments.WantsHelp = true;
                    break;
                case "--version" or "--ver":
                    arguments.WantsVersion = true;
                    break;
                case "--check-config":
                    arguments.ChecksConfig = true;
                    break;
                case "--client":
                    arguments.IsClient = true;
                    break;
                case "--command":
                    arguments.Command = Value();
                    break;
                case "-n":
                    arguments.Node = Value();
                    break;
                case "-c":
                    arguments.PingCount = Count(Value());
                    break;
                case "--config-file" or "--config":
                    var file = Path.GetFullPath(Value());
                    arguments.ConfigFile = file;
                    daemon.AddRange(["--config", file]);
                    break;
                case "--run-dir":
                    arguments.RunDir = Path.GetFullPath(Value());
                    daemon.AddRange([name, arguments.RunDir]);
                    break;
                case "--log-file"
                or "--log-level"
                or "--debug-level"
                or "--verbose-level"
                or "--node"
                or "--log-dir"
                or "--spool-dir":
                    daemon.AddRange([name, Value()]);
                    break;
                case "--log-file-clear" or "--log-disable" or "--debug" or "--verbose":
                    daemon.Add(inline is null ? name : $"{name}={inline}");
                    break;
                case "-v" or "-V":
                    daemon.Add("--verbose");
                    break;
                case "-d" or "-D":
                    daemon.Add("--debug");
                    break;
                default:
                    throw new FormatException($"unknown option {words[i]}");
            }
        }
        return arguments;
    }

    private static int Count(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
        && count is >= 1 and <= PingsMax
            ? count
            : throw new FormatException($"-c{text}: write a number from 1 to {PingsMax}");

    /// <summary><c>--name=value</c>, <c>-n"value"</c> or <c>--name</c>, which may be in capitals.</summary>
    private static (string Name, string? Value) Split(string word)
    {
        if (word.StartsWith("--", StringComparison.Ordinal))
        {
            var equals = word.IndexOf('=', StringComparison.Ordinal);
            return equals < 0
                ? (word.ToLowerInvariant(), null)
                : (word[..equals].ToLowerInvariant(), word[(equals + 1)..]);
        }
        if (word.Length > 2 && word is ['-', 'n' or 'c', ..])
            return (word[..2], word[2..].TrimStart('='));
        return (word, null);
    }
}
