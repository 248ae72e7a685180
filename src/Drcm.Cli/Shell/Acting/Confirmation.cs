namespace Drcm.Cli.Shell.Acting;

/// <summary>For commands that rely only on an operator's confirmation: the operator has to type a word.</summary>
internal static class Confirmation
{
    /// <param name="command">Name of the command that asks.</param>
    /// <param name="danger">What happens if the confirmation is wrong; one or more sentences.</param>
    /// <param name="word">Word that the operator has to type.</param>
    /// <param name="what">What the operator confirms with the word.</param>
    /// <param name="remedy">What to do if there is no terminal.</param>
    /// <exception cref="ControlException">The user did not confirm, or there is no terminal.</exception>
    public static void Ask(string command, string danger, string word, string what, string remedy)
    {
        if (Console.IsInputRedirected) throw new ControlException($"{command} asks for confirmation, and there is no terminal", remedy, ExitCodes.Usage);
        if (danger.Length > 0) Console.Error.WriteLine(danger);
        Console.Error.Write($"Type {word} to confirm {what}: ");
        if (Console.ReadLine()?.Trim() != word) throw new ControlException("not confirmed, nothing was changed", "", ExitCodes.Failed);
    }
}
