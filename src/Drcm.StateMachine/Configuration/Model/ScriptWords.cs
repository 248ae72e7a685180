namespace Drcm.StateMachine.Configuration.Model;

/// <summary>Finds the program in the command of an application, or in a <c>resource_script</c>, which may contain
/// arguments.</summary>
public static class ScriptWords
{
    /// <summary>The first word as a shell would split it, without quotes. Nothing is expanded.</summary>
    public static string First(string script) => Read(script, onlyFirst: true).Word;

    /// <summary>True if every quote is closed and the text does not end in a backslash.</summary>
    public static bool IsWhole(string script) => Read(script, onlyFirst: false).IsWhole;

    private static (string Word, bool IsWhole) Read(string script, bool onlyFirst)
    {
        var word = new StringBuilder();
        var quote = '\0';
        for (var i = 0; i < script.Length; i++)
        {
            var c = script[i];
            if (
                onlyFirst
                && quote == '\0'
                && (char.IsWhiteSpace(c) || (word.Length > 0 && c is ';' or '&' or '|' or '<' or '>'))
            )
                break;
            if (quote == '\0' && c is '\'' or '"')
                quote = c;
            else if (quote != '\0' && c == quote)
                quote = '\0';
            else if (c == '\\' && quote != '\'' && i + 1 < script.Length)
                word.Append(script[++i]);
            else if (c == '\\' && quote != '\'')
                return (word.ToString(), false);
            else
                word.Append(c);
        }
        return (word.ToString(), quote == '\0');
    }
}
