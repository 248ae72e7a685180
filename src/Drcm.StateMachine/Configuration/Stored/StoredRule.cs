using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Configuration.Model.Uses;

namespace Drcm.StateMachine.Configuration.Stored;

/// <summary>The <see cref="UseRule"/> in a stored text: a line at its beginning. A text without that line has the first
/// rule.</summary>
internal static class StoredRule
{
    private const string Key = "uses";

    private const string Second = $"{Key} = 2\n";

    public static UseRule Take(StoredPairs server) =>
        server.Has(Key) ? server.Word(Key, ("2", UseRule.Second)) : UseRule.First;

    /// <summary>The same text under another rule.</summary>
    public static string With(string text, UseRule rule)
    {
        var bare = Without(text);
        return rule == UseRule.Second ? bare.Insert(PlaceIn(bare), Second) : bare;
    }

    public static string Without(string text)
    {
        var place = PlaceIn(text);
        return text.AsSpan(place).StartsWith(Second) ? text.Remove(place, Second.Length) : text;
    }

    private static int PlaceIn(string text) =>
        text.StartsWith(StoredSection.QuotedHead, StringComparison.Ordinal) ? StoredSection.QuotedHead.Length
        : text.StartsWith(StoredSection.Head, StringComparison.Ordinal) ? StoredSection.Head.Length
        : 0;
}
