namespace Drcm.StateMachine.Configuration.Syntax;

public static class LineEnds
{
    /// <summary>Converts the line endings of classic Mac OS (CR) to LF.</summary>
    public static string Plain(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return text.Contains('\n', StringComparison.Ordinal) ? text : text.Replace('\r', '\n');
    }
}
