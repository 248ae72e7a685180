using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text.RegularExpressions;

namespace Drcm.StateMachine.Configuration.Syntax;

/// <summary>Replaces secrets in any text: the known ones wherever they appear, and others by
/// <see cref="SecretPlaces"/>.</summary>
public sealed class Secrets
{
    /// <summary>Replaces a secret in texts for people.</summary>
    public const string Hidden = "***";

    /// <summary>A shorter secret would match ordinary text everywhere. It is hidden only after its name.</summary>
    private const int CharsMin = 4;

    /// <summary>Each piece of this length of a longer secret is hidden, because messages and outputs are cut
    /// off.</summary>
    private const int PieceChars = 10;

    private readonly HashSet<string>.AlternateLookup<ReadOnlySpan<char>> _pieces;
    private readonly SearchValues<string> _search;

    public Secrets(IEnumerable<string> known)
    {
        var pieces = known.Where(k => k.Length >= CharsMin).SelectMany(Pieces).ToHashSet(StringComparer.Ordinal);
        _pieces = pieces.GetAlternateLookup<ReadOnlySpan<char>>();
        _search = SearchValues.Create([.. pieces], StringComparison.Ordinal);
    }

    /// <summary>Knows no secret, and hides only by name.</summary>
    public static Secrets ByName { get; } = new([]);

    /// <summary>Also knows the secrets in a command, whose output may quote them without their names.</summary>
    public static Secrets Of(string command)
    {
        try
        {
            string[] values =
            [
                .. SecretPlaces.In(command).Select(r => command[r]).Where(v => v is not ("true" or "false" or "none")),
            ];
            return values.Length == 0 ? ByName : new Secrets(values);
        }
        catch (RegexMatchTimeoutException)
        {
            return new Secrets([command]);
        }
    }

    /// <summary>The text as people may see it.</summary>
    [return: NotNullIfNotNull(nameof(text))]
    public static string? Shown(string? text) => text is null ? null : ByName.Hide(text);

    public static bool AreIn(string text) => ByName.Hide(text) != text;

    public string Hide(string text) =>
        text.Contains('\n') ? string.Join('\n', text.Split('\n').Select(HideInLine)) : HideInLine(text);

    private static IEnumerable<string> Pieces(string secret) =>
        secret.Length <= PieceChars
            ? [secret]
            : Enumerable.Range(0, secret.Length - PieceChars + 1).Select(start => secret.Substring(start, PieceChars));

    private string HideInLine(string line)
    {
        try
        {
            var found = Known(line).Concat(SecretPlaces.In(line)).Where(r => r.End.Value > r.Start.Value).ToList();
            if (found.Count == 0)
                return line;
            var (shown, end) = (new StringBuilder(), -1);
            foreach (var range in found.OrderBy(r => r.Start.Value))
            {
                if (range.Start.Value > end)
                    shown.Append(line.AsSpan(Math.Max(0, end)..range.Start)).Append(Hidden);
                end = Math.Max(end, range.End.Value);
            }
            return shown.Append(line.AsSpan(end)).ToString();
        }
        catch (RegexMatchTimeoutException)
        {
            return Hidden;
        }
    }

    private IEnumerable<Range> Known(string line)
    {
        if (_pieces.Set.Count == 0)
            yield break;
        for (var at = 0; line.AsSpan(at).IndexOfAny(_search) is >= 0 and var found; at++)
        {
            at += found;
            var length = Math.Min(PieceChars, line.Length - at);
            while (!_pieces.Contains(line.AsSpan(at, length)))
                length--;
            yield return at..(at + length);
        }
    }
}
