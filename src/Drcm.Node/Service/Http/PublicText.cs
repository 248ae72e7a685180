using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Service.Http;

/// <summary>Keeps the output of other programs off the HTTP port, which has no login. Every text in every field of an
/// answer ends where it begins to quote a program, because nothing shows where a quotation ends. The log and older
/// nodes have drcm's words and the quotation in one text, so the words before a quotation are a stored format.
/// </summary>
internal static partial class PublicText
{
    public const string LeftOut = "[output not shown]";

    private const string After = @"after [\d.,]+ m?s";

    /// <summary>The words of <c>ScriptResult.Summary</c>, through which all scripts, checks and agents report.
    /// </summary>
    private const string OfScripts = $@"([Ee]xit -?\d*|[Tt]imed out|on request) {After}[a-z ]*|\(exit -?\d* {After}\)";

    /// <summary>The words of <c>RsyncOutput</c>, <c>AgentMetadata</c>, <c>OcfCheck</c> and <c>DrbdCheck</c>.</summary>
    private const string OfTools =
        @"[Rr]sync ended with (\d+|a signal)|\(exit \d+|damaged metadata| says(: not possible on this node)?"
        + @"|cannot call the handler of \S+";

    /// <summary>drcm's words before a line of the server's log; an SQLSTATE or a severity; the name of a program or of
    /// a repository, unless an exit code follows.</summary>
    private const string OfDatabases =
        @"does not start|promotion has failed|failed to become the primary of \S+|\b[0-9A-Z]{5}"
        + @"|\b(pg_\w+|pgbackrest|psql|postgres|initdb|repo\d+|TLS)(?!: exit )";

    public static T Of<T>(T answer, JsonTypeInfo<T> type)
    {
        var json = JsonSerializer.SerializeToNode(answer, type);
        return Filter(json, isOfDatabase: false) ? json.Deserialize(type)! : answer;
    }

    public static string OfJson(string answer) =>
        JsonNode.Parse(answer) is { } json && Filter(json, isOfDatabase: false) ? json.ToJsonString() : answer;

    /// <param name="isOfDatabase">An object around this node is about a database.</param>
    /// <returns>Whether something was left out.</returns>
    private static bool Filter(JsonNode? node, bool isOfDatabase)
    {
        var isChanged = false;
        JsonNode?[] inner = node is JsonArray items ? [.. items] : [];
        if (node is JsonObject fields)
        {
            isOfDatabase |= fields.Any(field => TextOf(field.Value) is { } text && NamesDatabase(text));
            isChanged = FilterBareQuotation(fields) | FilterDetailInReason(fields, isOfDatabase);
            inner = [.. fields.Select(field => field.Value)];
        }
        for (var i = 0; i < inner.Length; i++)
        {
            if (TextOf(inner[i]) is not { } text)
                isChanged |= Filter(inner[i], isOfDatabase);
            else if (Cut(text, isOfDatabase) is { } shown)
                (node![i], isChanged) = (shown, true);
        }
        return isChanged;
    }

    /// <summary>Some fields have no words of drcm: an agent's reason, the commands of cron jobs, and PostgreSQL's
    /// reason against a promotion.</summary>
    private static bool FilterBareQuotation(JsonObject fields)
    {
        var name =
            TextOf(fields["event"]) == "cron.interrupted" ? "detail"
            : TextOf(fields["what"])?.StartsWith(DatabaseRemarks.Promotion(""), StringComparison.Ordinal) == true
                ? "why"
            : "degraded";
        if (TextOf(fields[name]) is not { Length: > 0 })
            return false;
        fields[name] = LeftOut;
        return true;
    }

    /// <summary>The detail of an event shows where the quotation in its reason ends, so drcm's words after it stay.
    /// </summary>
    private static bool FilterDetailInReason(JsonObject fields, bool isOfDatabase)
    {
        if (
            TextOf(fields["detail"]) is not { } detail
            || TextOf(fields["reason"]) is not { } reason
            || Cut(detail, isOfDatabase) is not { } shown
        )
            return false;
        fields["reason"] = reason.Replace($"({detail})", $"({shown})", StringComparison.Ordinal);
        return true;
    }

    /// <returns>Null: the text quotes nothing.</returns>
    private static string? Cut(string text, bool isOfDatabase)
    {
        // Names may have quotation marks.
        if (!text.Contains(' '))
            return null;
        var quotation = isOfDatabase || NamesDatabase(text) ? DatabaseQuotation() : Quotation();
        if (quotation.Match(text) is not { Success: true } start)
            return null;
        var own = text[..(start.Index + start.Length)].TrimEnd();
        var closing = new string(')', Math.Max(0, own.AsSpan().Count('(') - own.AsSpan().Count(')')));
        return $"{own} {LeftOut}{closing}".TrimStart();
    }

    private static bool NamesDatabase(string text) =>
        text.Contains("postgres:", StringComparison.Ordinal)
        || (text.Contains(':') && DatabaseRemarks.IsOfDatabase(text));

    private static string? TextOf(JsonNode? node) =>
        node is JsonValue value && value.TryGetValue(out string? text) ? text : null;

    [GeneratedRegex($"({OfScripts}|{OfTools})(?=: )", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Quotation();

    /// <summary>PostgreSQL's messages come by many ways, and put values in quotation marks. So a text about a database
    /// also ends at the first of those.</summary>
    [GeneratedRegex(
        $"({OfScripts}|{OfTools}|{OfDatabases})(?=: )|(?=[\"«»„“](?!exit ))",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex DatabaseQuotation();
}
