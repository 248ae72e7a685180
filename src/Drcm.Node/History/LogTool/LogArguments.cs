using Drcm.StateMachine;

namespace Drcm.Node.History.LogTool;

/// <summary>The arguments of <c>drcm log</c>.</summary>
internal sealed record LogArguments
{
    private const int DefaultLast = 20;

    /// <summary><c>verify</c>, <c>inspect</c>, or empty for help.</summary>
    public string Verb { get; private init; } = "";

    public string? Spool { get; private init; }

    public string? Config { get; private init; }

    /// <summary>A directory of the spool; null: the log of the present generation.</summary>
    public string? Log { get; private init; }

    public bool AsJson { get; private init; }

    public long? From { get; private init; }

    public long? To { get; private init; }

    public long? Last { get; private init; }

    /// <exception cref="UsageException">An unknown word, or an option without its value.</exception>
    public static LogArguments Parse(string[] words)
    {
        var arguments = new LogArguments();
        if (words.Length == 0 || words.Any(w => w is "--help" or "-h" or "-?"))
            return arguments;
        if (words[0] is not ("verify" or "inspect"))
            throw new UsageException($"'{words[0]}' is neither verify nor inspect");
        arguments = arguments with { Verb = words[0] };
        var options = new OptionWords(words[1..], message => new UsageException(message));
        while (options.Next())
        {
            long Number() =>
                options.Value() is var text
                && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                    ? number
                    : throw new UsageException($"{options.Name} {text} is not a number");
            arguments = options.Name switch
            {
                "--spool" or "--spool-dir" => arguments with { Spool = Path.GetFullPath(options.Value()) },
                "--config" or "--config-file" or "-c" => arguments with { Config = Path.GetFullPath(options.Value()) },
                "--log" => arguments with { Log = DirectoryName(options.Value()) },
                "--json" => arguments with { AsJson = true },
                "--from" when arguments.Verb == "inspect" => arguments with { From = Number() },
                "--to" when arguments.Verb == "inspect" => arguments with { To = Number() },
                "--last" or "-n" when arguments.Verb == "inspect" => arguments with { Last = Number() },
                _ => throw new UsageException($"unknown option {options.Name}"),
            };
        }
        if (arguments is { Last: not null, From: not null })
            throw new UsageException("--last and --from exclude each other");
        return arguments;
    }

    private static string DirectoryName(string text) =>
        Path.GetFileName(text) == text
            ? text
            : throw new UsageException(
                $"--log {text} is not the name of a directory in the spool, as drcm log inspect prints it"
            );

    /// <summary>The range of entries to print.</summary>
    public (long From, long To) Range(long lastIndex)
    {
        var to = Math.Min(To ?? lastIndex, lastIndex);
        var last = Last ?? (From is null && To is null ? DefaultLast : null);
        return (last is { } count ? to - count + 1 : From ?? 1, to);
    }
}

/// <summary>Wrong usage of <c>drcm log</c> or <c>drcm audit</c>; exit status 2.</summary>
internal sealed class UsageException(string message) : Exception(message);
