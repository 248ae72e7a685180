using System.Text.RegularExpressions;

namespace Drcm.Node.Replicas.Postgres.Server;

/// <summary>Reads the lines of a server's log, in each language that <c>lc_messages</c> can choose. It extracts
/// PostgreSQL's reason for a failure for drcm's messages, and masks user data in log excerpts.</summary>
internal static partial class ServerMessages
{
    private const string Program = "postgres: ";

    private const string Ends =
        "FATAL[ET]?|PANI[CK]O?|ВАЖНО|ПАНИКА|ФАТАЛЬНО|ПАНІКА|치명적오류|손상|致命错误|比致命错误还过分的错误|ფატალური|პანიკა";

    /// <returns>The newest message that has ended a process, with its details and its hint; null: there is
    /// none.</returns>
    public static string? Reason(string[] lines)
    {
        var last = Array.FindLastIndex(lines, l => Fatal().IsMatch(l) && !Early().IsMatch(l));
        // Settings that contradict each other are named before the log is open.
        if (last < 0)
            return Array.FindLast(lines, l => l.StartsWith(Program, StringComparison.Ordinal))?[Program.Length..];
        // The details of later messages may quote statements and commands.
        var own = lines[(last + 1)..].TakeWhile(l => l.StartsWith('\t') || Detail().IsMatch(l) || Hint().IsMatch(l));
        Regex[] words = [Fatal(), Detail(), Hint()];
        return string.Join("; ", words.Select(word => After(word, [lines[last], .. own])).OfType<string>());
    }

    /// <summary>Why a reload has not applied the TLS settings; null: no such message. Only English is recognized. In
    /// another language, the next start finds the error.</summary>
    public static string? WhyNoTls(string[] lines) =>
        Array.FindIndex(lines, l => l.EndsWith("SSL configuration was not reloaded", StringComparison.Ordinal))
            is > 0
                and var next
            ? $"TLS: {After(OfServer(), lines[(next - 1)..])}"
            : null;

    /// <summary>The first message that ends the whole server; null: there is none. Only English is recognized.
    /// </summary>
    public static string? WhyStopped(string[] lines) =>
        WithoutData(Array.FindAll(lines, Stop().IsMatch))
            .Select(line => Stop().Match(line))
            .FirstOrDefault(match => match.Success)
            ?.Groups["why"]
            .Value.Trim();

    /// <summary>The server's messages about itself, with user data and secrets removed. Errors of clients quote their
    /// data, and are left out. Logged statements are masked from their first string literal on.</summary>
    public static IEnumerable<string> WithoutData(string[] lines) =>
        lines
            .Where(l => !l.StartsWith('\t') && OfServer().IsMatch(l))
            .Select(l => SecretValue().Replace(SqlText().Replace(WithoutArguments(l), "***"), " ***"));

    /// <returns>The text after the word, in the first line that has it.</returns>
    private static string? After(Regex word, string[] lines) =>
        lines.Select(l => word.Match(l)).FirstOrDefault(m => m.Success)?.Result("$'").Trim() is { } text
            ? WithoutArguments(text)
            : null;

    /// <summary>Masks the arguments of a quoted command. If <c>ssl_passphrase_command</c> fails, PostgreSQL quotes it
    /// without the name of the setting.</summary>
    private static string WithoutArguments(string text) => Arguments().Replace(text, "***");

    [GeneratedRegex($"({Ends}):", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Fatal();

    [GeneratedRegex(
        $"({Ends}|LOGG?|СООБЩЕНИЕ|ЗАПИСУВАННЯ|로그|日志|ჟურნალი):  ",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex OfServer();

    [GeneratedRegex(
        "(D[EÉ]TAIL|DETALLE|DETTAGLI|DETALJ|ПОДРОБНОСТИ|ВІДОМОСТІ|詳細|상세정보|详细信息|დეტალები):",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex Detail();

    [GeneratedRegex(
        @"(HINT|TIP[PS]|ASTUCE\s|SUGGERIMENTO|ПОДСКАЗКА|УКАЗІВКА|ヒント|힌트|提示|მინიშნება):",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex Hint();

    /// <summary>A panic, the crash of a process, or a signal to stop. The message follows the first severity of its
    /// line, so that a logged statement is not taken for one.</summary>
    [GeneratedRegex(
        @"^(?!\t)((?!:  ).)*(PANIC:  (\w{5}: )?(?<why>.*)|LOG:  (\w{5}: )?"
            + @"(?<why>received \w+ shutdown request|[^:]*\(PID \d+\) was terminated by signal .*))",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex Stop();

    /// <summary>The answer to clients that connect during the start.</summary>
    [GeneratedRegex(
        "the database system is|das Datenbanksystem |el sistema de base|le système de base|il (sistema di )?database "
            + "(è|si|non)|databassystemet "
            + "|система (БД|баз)|データベースシステムは|데이터베이스 시스템[이은]|数据库系统(在|停止|启动)|მონაცემთა ბაზის სისტემ(ა|ის გაშვება)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex Early();

    /// <summary>What follows the quoted name of a setting that may have a secret. A reload logs each new
    /// value.</summary>
    [GeneratedRegex(
        @"(?<=[""«»“]\s?[\w.]*(pass|secret|token|key|conninfo|\w\.\w)[\w.]*\s?[""«»”])\s.*[""«»“”].*",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex SecretValue();

    /// <summary>What follows the program in a quoted command. Korean has the word for it after the quote.</summary>
    [GeneratedRegex(
        """(?<=(\b(commande?|Befehl|orden|kommandot?|comando|команд\w|ბრძანებ\w+)|コマンド|命令)\s?\(?["«»]\s?\S+\s+)"""
            + """[^\s»].*?(?=\s?["«»][^"«»]*$)|(?<="\S+\s+)\S.*(?=" 명령)""",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex Arguments();

    /// <summary>Matches from the first SQL quote to the end. An apostrophe after c, d, l, n or s is French or Italian,
    /// and no quote.</summary>
    [GeneratedRegex(@"((?<!\b[cdlns])'|\$\w*\$).*", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex SqlText();
}
