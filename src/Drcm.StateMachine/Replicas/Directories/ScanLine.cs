using System.Text.RegularExpressions;

namespace Drcm.StateMachine.Replicas.Directories;

/// <summary>A name that differs between two copies, from a dry run of rsync.</summary>
/// <param name="Item">What rsync would do, as <c>--itemize-changes</c> prints it.</param>
/// <param name="Name">As in a <see cref="ChangeList"/>.</param>
/// <param name="Twin">The name with which it shares a hard link; null: none.</param>
public sealed partial record ScanLine(string Item, string Name, string? Twin = null)
{
    /// <summary>The option that prints such lines. No name contains two slashes.</summary>
    public const string Format = $"--out-format={Prefix}%i %n//%L";

    private const string Prefix = "drcm-name ";

    /// <summary>Only the receiver has it.</summary>
    public bool IsMissing => Item[0] == '*';

    /// <summary>More than its attributes would change.</summary>
    public bool IsContent => Item[0] is not ('.' or 'h');

    /// <summary>The receiver has nothing of this type under the name.</summary>
    public bool IsNew => Item.Contains('+', StringComparison.Ordinal);

    public bool IsFolder => !IsMissing && Item[1] == 'd';

    /// <param name="line">From the locale C, in which rsync prints an unusual byte as <c>\#ooo</c>.</param>
    /// <returns>Null: it is a message.</returns>
    public static ScanLine? Read(string line)
    {
        if (!line.StartsWith(Prefix, StringComparison.Ordinal))
            return null;
        var rest = line[Prefix.Length..];
        var (end, space) = (rest.IndexOf("//", StringComparison.Ordinal), rest.IndexOf(' ', StringComparison.Ordinal));
        // The item has a fixed width, and a name may begin with a blank.
        const int itemChars = 11;
        if (space < 2 || end <= itemChars)
            return null;
        var (name, link) = (Bytes(rest[(itemChars + 1)..end]), rest[end..].TrimStart('/'));
        var twin = link.StartsWith(" => ", StringComparison.Ordinal) ? Bytes(link[4..]) : null;
        return new(rest[..space], name == "." ? "" : name, twin);
    }

    private static string Bytes(string text) =>
        Escape().Replace(text, match => $"{(char)Convert.ToInt32(match.Value[2..], 8)}");

    [GeneratedRegex(@"\\#[0-3][0-7][0-7]", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Escape();
}
