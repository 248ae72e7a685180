using System.CommandLine;
using Drcm.Cli;
using Drcm.Cli.Help.Completion;
using Drcm.Cli.Migration.Original;
using Drcm.Node;
using Drcm.Node.History.AuditTool;
using Drcm.Node.History.LogTool;
using Drcm.Node.Protection.Guarding;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Property.Tests.Project.Interfaces;

/// <summary>Everything that can be typed: commands, options in all spellings, and how many values a command
/// takes.</summary>
internal static class CommandLines
{
    /// <summary>For a command that accepts any number of values, the list has this many more than the
    /// minimum.</summary>
    private const int MoreValues = 2;

    /// <summary>Commands of <c>drcm</c>. Hidden ones are included, because scripts and crontabs call them.</summary>
    public static IEnumerable<string> OfDrcm() => Below("drcm", DrcmCommand.Create());

    /// <summary>Arguments that <c>drcmd</c> reads itself, also for <c>drcm log</c> and <c>drcm audit</c>.</summary>
    public static IEnumerable<string> OfDaemon() =>
        [
            .. DaemonArguments
                .Usage.Split('\n', StringSplitOptions.TrimEntries)
                .Where(l => l.StartsWith("drcmd ", StringComparison.Ordinal))
                .Select(l => string.Join(' ', l.Split(' ').Take(2))),
            .. Options("drcmd", words => DaemonArguments.Parse(words)),
            .. Options("drcmd guard", words => GuardArguments.Parse(words)),
            .. Options("drcmd audit", words => AuditArguments.Parse(words, DateTimeOffset.UnixEpoch)),
            .. Options("drcmd log verify", words => LogArguments.Parse(["verify", .. words])),
            .. Options("drcmd log inspect", words => LogArguments.Parse(["inspect", .. words])),
        ];

    /// <summary>Options of <c>drcm_server</c>, the command line of the original.</summary>
    public static IEnumerable<string> OfServer() => Options("drcm_server", words => ServerArguments.Parse(words));

    /// <summary>Client commands of <c>drcm_server</c>. There is no configuration, so none of them gets as far as asking
    /// a node.</summary>
    public static async Task<List<string>> OfServerClientAsync()
    {
        var commands = new List<string>();
        foreach (var word in ProgramWords.Like("[a-z_]{2,20}"))
        {
            var errors = new StringWriter();
            try
            {
                await new ClientCommands(
                    ServerArguments.Parse(["--config", "/nonexistent/cm.cfg"]),
                    TextWriter.Null,
                    errors
                ).RunAsync(word, CancellationToken.None);
            }
            catch (ControlException)
            {
                // The command tried to read the configuration, so it exists.
            }
            if (!errors.ToString().Contains("there is no command", StringComparison.Ordinal))
                commands.Add($"drcm_server --client --command={word}");
        }
        return commands;
    }

    private static IEnumerable<string> Below(string path, Command command)
    {
        yield return path;
        var required = string.Concat(command.Options.Where(o => o.Required).Select(o => $" {o.Name} VALUE"));
        var (least, most) = (
            command.Arguments.Sum(a => a.Arity.MinimumNumberOfValues),
            command.Arguments.Sum(a => (long)a.Arity.MaximumNumberOfValues)
        );
        for (var count = least; count <= Math.Min(most, least + MoreValues); count++)
            yield return $"{path}{required}, values: {count}";
        foreach (var option in command.Options)
        {
            foreach (var spelling in CommandTree.Spellings(option))
                yield return $"{path} {spelling}"
                    + (
                        option.Arity.MaximumNumberOfValues == 0 || CommandTree.ValueName(option) is null ? "" : " VALUE"
                    );
        }
        foreach (var sub in command.Subcommands)
        {
            foreach (var alias in sub.Aliases)
                yield return $"{path} {alias}";
            foreach (var entry in Below($"{path} {sub.Name}", sub))
                yield return entry;
        }
    }

    private static IEnumerable<string> Options(string program, Action<string[]> parse)
    {
        foreach (var word in ProgramWords.Like("--?[A-Za-z?][A-Za-z-]*"))
        {
            if (Complaint(parse, word, "1").Contains($"unknown option {word}", StringComparison.Ordinal))
                continue;
            // The original reads -c5 as -c 5. So any word that begins like that is no unknown option.
            if (
                word is ['-', 'c', _, ..]
                && Complaint(parse, word) is [_, ..] complaint
                && complaint == Complaint(parse, "-c", word[2..])
            )
                continue;
            yield return Complaint(parse, word).Contains($"{word} needs a value", StringComparison.Ordinal)
                ? $"{program} {word} VALUE"
                : $"{program} {word}";
        }
    }

    private static string Complaint(Action<string[]> parse, params string[] words)
    {
        try
        {
            parse(words);
            return "";
        }
        catch (Exception e) when (e is StartupException or UsageException or FormatException)
        {
            return e.Message;
        }
    }
}
