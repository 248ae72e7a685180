using System.Runtime.InteropServices;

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
        string command,
        string danger,
        string word,
        string what,
        string remedy,
        bool losesNothing = false
    )
    {
        if (Console.IsInputRedirected)
            throw new ControlException(
                $"{command} asks for confirmation, and there is no terminal",
                remedy,
                ExitCodes.Usage
            );
        if (danger.Length > 0)
            Console.Error.WriteLine(danger);
        Console.Error.Write($"Type {word} to confirm {what}: ");
        var answer = Answer();
        if (losesNothing && answer?.ToLowerInvariant() is "y" or "yes")
            return;
        if (answer != word && answer is "y" or "Y")
        {
            Console.Error.Write($"{answer} is not enough here. Type {word}, or press Enter to cancel: ");
            answer = Answer();
        }
        if (answer != word)
            throw new ControlException("not confirmed, nothing was changed", "", ExitCodes.Failed);
    }

    /// <summary>The line that the operator types; null after Ctrl-C or Ctrl-D. Without this handler, Ctrl-C would
    /// only cancel the command's token, which <see cref="Console.ReadLine"/> ignores.</summary>
    public static string? Answer()
    {
        var interrupted = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var handler = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => interrupted.TrySetResult(null));
#pragma warning disable VSTHRD002 // A console program may wait for its console.
        var line = Task.WhenAny(Task.Run(Console.ReadLine), interrupted.Task).Unwrap().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        if (line is null)
            Console.Error.WriteLine();
        return line?.Trim();
    }
}
