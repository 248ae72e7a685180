namespace Drcm.Cli.Shell.Acting;

/// <summary>For commands that rely only on an operator's confirmation: the operator has to type a word.</summary>
internal static class Confirmation
{
    /// <param name="command">Name of the command that asks.</param>
    /// <param name="danger">What happens if the confirmation is wrong; one or more sentences.</param>
    /// <param name="word">Word that the operator has to type.</param>
    /// <param name="what">What the operator confirms with the word.</param>
    /// <param name="remedy">What to do if there is no terminal.</param>
    /// <param name="losesNothing">No data are at stake, so <c>y</c> is enough.</param>
    /// <exception cref="ControlException">The user did not confirm, or there is no terminal.</exception>
    public static void Ask(
        Terminal terminal,
        string command,
        string danger,
        string word,
        string what,
        string remedy,
        bool losesNothing = false
    )
    {
        if (terminal.IsInputRedirected)
            throw new ControlException(
                $"{command} asks for confirmation, and there is no terminal",
                remedy,
                ExitCodes.Usage
            );
        if (danger.Length > 0)
            terminal.Complain(danger);
        terminal.Error.Write($"Type {word} to confirm {what}: ");
        var answer = terminal.ReadAnswer();
        if (losesNothing && answer?.ToLowerInvariant() is "y" or "yes")
            return;
        if (answer != word && answer is "y" or "Y")
        {
            terminal.Error.Write($"{answer} is not enough here. Type {word}, or press Enter to cancel: ");
            answer = terminal.ReadAnswer();
        }
        if (answer != word)
            throw new ControlException("not confirmed, nothing was changed", "", ExitCodes.Failed);
    }
}
