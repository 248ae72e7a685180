using System.Diagnostics.CodeAnalysis;

namespace Drcm.StateMachine.Configuration.Syntax;

/// <summary>Text that people may see. The only way to make one removes its control characters and hides its
/// secrets, so the reason of a check or an action cannot carry them into events, alerts and logs.</summary>
public sealed record ShownText
{
    private static readonly ShownText Empty = new("");

    private readonly string _text;

    private ShownText(string text) => _text = text;

    public int Length => _text.Length;

    [return: NotNullIfNotNull(nameof(text))]
    public static implicit operator ShownText?(string? text) => text is null ? null : FromString(text);

    [return: NotNullIfNotNull(nameof(shown))]
    public static implicit operator string?(ShownText? shown) => shown?._text;

    /// <param name="command">The command that has printed the text, and may have quoted its secrets without their
    /// names.</param>
    public static ShownText FromString(string text, string command = "") =>
        text.Length == 0
            ? Empty
            : new((command.Length == 0 ? Secrets.ByName : Secrets.Of(command)).Hide(TerminalCodes.Without(text)));

    public override string ToString() => _text;
}
