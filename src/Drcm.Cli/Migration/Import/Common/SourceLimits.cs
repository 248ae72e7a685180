namespace Drcm.Cli.Migration.Import.Common;

/// <summary>Limits for files of nested settings. Each setting gets its whole path, so a small file could otherwise take
/// much memory.</summary>
internal static class SourceLimits
{
    /// <summary>Most levels. Patroni and drbd-reactor use fewer than ten.</summary>
    private const int DepthMax = 32;

    /// <summary>Longest path of a setting. Those of Patroni have fewer than 100 characters.</summary>
    private const int PathCharsMax = 256;

    /// <summary>Most settings, with those that aliases repeat. PostgreSQL has about 400.</summary>
    private const int SettingsMax = 10_000;

    /// <exception cref="FormatException">A limit is exceeded.</exception>
    public static void Check(long line, int depth, int pathChars, int settings)
    {
        if (depth > DepthMax)
            throw new FormatException($"line {line}: settings are nested more than {DepthMax} deep");
        if (pathChars > PathCharsMax)
            throw new FormatException(
                $"line {line}: a key has more than {PathCharsMax} characters, with the keys above it"
            );
        if (settings > SettingsMax)
            throw new FormatException(
                $"line {line}: there are more than {SettingsMax} settings, with those that aliases repeat"
            );
    }

    /// <summary>The path of a key.</summary>
    public static string Below(string path, string key) => path.Length == 0 ? key : $"{path}.{key}";
}
