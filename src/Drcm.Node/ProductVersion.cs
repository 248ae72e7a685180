using System.Reflection;

namespace Drcm.Node;

internal static class ProductVersion
{
    /// <summary>Characters of a commit ID that are enough to find the commit.</summary>
    private const int CommitChars = 7;

    public static string Text { get; } =
        typeof(ProductVersion)
            .Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()
            ?.InformationalVersion
        ?? "unknown";

    /// <summary><c>2.0.0-dev+370a1c6</c>: as nodes report it to each other.</summary>
    public static string Short { get; } =
        Text.IndexOf('+', StringComparison.Ordinal) is > 0 and var at && Text.Length > at + 1 + CommitChars
            ? Text[..(at + 1 + CommitChars)]
            : Text;
}
