using Drcm.StateMachine.Configuration.Stored;

namespace Drcm.StateMachine.Events;

/// <summary>Decodes committed configurations. The log, Decide, its provisional state and Apply all decode the same
/// change, so the newest result is kept.</summary>
internal static class DefinitionText
{
    private static volatile Decoded? _newest;

    /// <summary>Null if the text cannot be read; <paramref name="whyNot"/> then names the line.</summary>
    public static ClusterDefinition? Read(string text, out string whyNot)
    {
        var decoded = Decode(text);
        whyNot = decoded.Problem?.Message ?? "";
        return decoded.Definition;
    }

    /// <summary>Returns the text unchanged. A node that skipped the configuration of a later release would have another
    /// state than the others, without any error.</summary>
    /// <exception cref="CorruptEventException">The text has something that this release does not know.</exception>
    public static string WithoutUnknown(string text) =>
        Decode(text).Problem is { IsOfLaterRelease: true } problem
            ? throw new CorruptEventException($"a configuration, {problem.Message}", problem)
            : text;

    private static Decoded Decode(string text)
    {
        if (_newest is { } known && known.Text == text)
            return known;
        Decoded decoded;
        try
        {
            decoded = new Decoded(text, StoredText.Read(text), null);
        }
        catch (StoredTextException e)
        {
            decoded = new Decoded(text, null, e);
        }
        _newest = decoded;
        return decoded;
    }

    private sealed record Decoded(string Text, ClusterDefinition? Definition, StoredTextException? Problem);
}
