namespace Drcm.StateMachine.Configuration.Syntax.Crontabs;

/// <summary>A line <c>NAME = value</c> of a crontab; either side may be quoted. Crons that descend from Vixie's read a
/// line that breaks these rules as a job, and cannot (load_env in their env.c).</summary>
internal static class EnvironmentLine
{
    /// <summary>Blanks in the C library, without the line end.</summary>
    private const string Blanks = " \t\v\f\r";

    /// <param name="text">The line without leading blanks.</param>
    /// <param name="variable">The variable; without a name if its value cannot be read.</param>
    /// <param name="fault">Why cron refuses the line, and the remedy; null if it does not.</param>
    /// <returns>False if the line is no assignment.</returns>
    public static bool TryParse(
        string text,
        CronRules rules,
        out KeyValuePair<string, string> variable,
        out (string What, string Remedy)? fault
    )
    {
        (variable, fault) = (default, null);
        if (!TryName(text, out var name, out var rest))
            return false;
        if (rest.Length == 0 && !rules.TakesEmptyValues)
            fault = ($"{name} has no value", $"write {name}=\"\", or remove the line");
        if (rest is not ['\'' or '"', ..])
        {
            variable = new(name, rest);
            return true;
        }
        var end = rest.IndexOf(rest[0], 1);
        if (end < 0)
            fault = ($"the quote in the value of {name} does not end", "close it");
        else if (end < rest.Length - 1)
            fault = ($"the value of {name} continues after its quote", "put the whole value in quotes");
        else
            variable = new(name, rest[1..end]);
        // Cron drops the end of a longer line, and with it the second quote.
        if (fault is null && text.Length > rules.LineCharsMax)
            fault = ($"the line has more than {rules.LineCharsMax} characters", $"set {name} in a script");
        return true;
    }

    /// <summary>Reads up to the equals sign. A name in quotes contains none.</summary>
    private static bool TryName(string text, out string name, out string rest)
    {
        (name, rest) = ("", "");
        var isQuoted = text[0] is '\'' or '"';
        var end = isQuoted ? text.IndexOf(text[0], 1) : text.AsSpan().IndexOfAny($"{Blanks}=");
        if (end < 0)
            return false;
        name = isQuoted ? text[1..end] : text[..end];
        var after = text[(isQuoted ? end + 1 : end)..].TrimStart([.. Blanks]);
        if (after is not ['=', ..] || (isQuoted && name.Contains('=', StringComparison.Ordinal)))
            return false;
        rest = after[1..].Trim([.. Blanks]);
        return true;
    }
}
