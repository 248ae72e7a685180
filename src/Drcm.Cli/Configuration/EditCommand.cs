using Drcm.Cli.Shell.Acting;
using Drcm.StateMachine.Configuration.Reading;

namespace Drcm.Cli.Configuration;

/// <summary><c>drcm config edit</c>: an editor on a copy of cm.cfg, then <c>drcm config apply</c> with a question. The
/// copy stays unless it is applied or unchanged.</summary>
internal static class EditCommand
{
    private const string Explanation =
        "change cm.cfg in an editor (VISUAL or EDITOR). The text is checked on every node; drcm shows the changed "
        + "lines and what will happen, asks, and applies it";

    public static Command Create()
    {
        var kept = new Argument<string?>("DRAFT")
        {
            Description = "continue with a text that an earlier edit has kept",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var options = new ApplyOptions(alwaysAsks: true);
        var command = options.AddTo(new Command("edit", Explanation) { kept }, mayCopy: true);
        return command.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var choices = options.Of(parsed);
                if (parsed.Terminal.IsInputRedirected && !choices.IsSure && !choices.IsDryRun)
                {
                    throw ControlException.Invalid(
                        "config edit asks for confirmation, and there is no terminal",
                        "add --yes, or use drcm config apply FILE",
                        ExitCodes.Usage
                    );
                }
                var file = await FileInForce.ReadAsync(parsed, client, cancellationToken);
                var draft = parsed.GetValue(kept) is { } path ? Draft.At(path) : Draft.Of(file);
                var basis = file with { Index = draft.Index };
                try
                {
                    return await RunAsync(
                        parsed.Terminal,
                        draft,
                        basis,
                        choices with
                        {
                            Basis = basis,
                        },
                        client,
                        cancellationToken
                    );
                }
                finally
                {
                    Keep(parsed.Terminal, draft, basis);
                }
            }
        );
    }

    private static async Task<int> RunAsync(
        Terminal terminal,
        Draft draft,
        FileInForce basis,
        ApplyOptions.Choices choices,
        ControlClient client,
        CancellationToken cancellationToken
    )
    {
        await basis.RequireAsync(client, cancellationToken);
        string text;
        do
        {
            draft.Edit();
            text = ConfigFiles.Text(draft.Path);
        } while (!choices.IsSure && WantsToCorrect(terminal, draft, CmConfigReader.Read(text)));
        if (text == basis.Text)
        {
            await terminal.Error.WriteLineAsync(
                "The text is unchanged, so nothing was applied.",
                CancellationToken.None
            );
            return ExitCodes.Success;
        }
        var exit = await ApplyCommand.RunAsync(terminal, draft.Path, text, choices, client, cancellationToken);
        if (exit == ExitCodes.Success && !choices.IsDryRun)
            File.Delete(draft.Path);
        return exit;
    }

    /// <summary>Shows errors, and offers the editor again.</summary>
    private static bool WantsToCorrect(Terminal terminal, Draft draft, CmConfigFile read)
    {
        if (terminal.IsInputRedirected || !read.HasErrors)
            return false;
        foreach (var finding in read.Diagnostics)
            terminal.Complain(finding.Render(draft.Path));
        terminal.Error.Write("Edit it again? [Y/n] ");
        return terminal.ReadAnswer()?.ToLowerInvariant() is "" or "y" or "yes"
            ? true
            : throw ControlException.Invalid("the text has errors, nothing was changed", "");
    }

    /// <summary>Says where the text is, or deletes a copy that has nothing new.</summary>
    private static void Keep(Terminal terminal, Draft draft, FileInForce basis)
    {
        if (!ConfigFiles.TryText(draft.Path, out var text, out _))
            return;
        const string use = "drcm config edit accepts that path, unless another change was applied meanwhile";
        if (text == basis.Text)
            File.Delete(draft.Path);
        else
            terminal.Complain($"Your text is kept as {draft.Path}; {use}.");
    }
}
