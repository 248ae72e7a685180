using System.Security.Cryptography;
using System.Text.Json.Serialization;
using Drcm.Node.Host.Files;
using Drcm.StateMachine.Configuration.HostChecks;

namespace Drcm.Cli.Changing.Auth;

/// <summary>The auth key on disk.</summary>
internal static class AuthKeyFile
{
    /// <summary>Writes a key and its hash. Each file appears complete and with its mode, or not at all.</summary>
    /// <param name="key">Null: a new one. It is erased from memory afterwards.</param>
    public static void Create(string configPath, byte[]? key = null)
    {
        var directory = AuthKeyRules.DirectoryOf(configPath);
        Directory.CreateDirectory(directory, AuthKeyRules.DirectoryMode);
        File.SetUnixFileMode(directory, AuthKeyRules.DirectoryMode);
        key ??= RandomNumberGenerator.GetBytes(AuthKeyRules.KeyLength);
        DurableFile.Replace(AuthKeyRules.KeyPathOf(configPath), key);
        DurableFile.Replace(AuthKeyRules.HashPathOf(configPath), Encoding.ASCII.GetBytes(AuthKeyRules.OldHashOf(key)));
        CryptographicOperations.ZeroMemory(key);
    }

    public static AuthReport Describe(string path, string configPath)
    {
        var info = new FileInfo(path);
        if (info.Exists && info.Length > AuthKeyRules.KeyLengthMax)
            throw new IOException("it is too large for a key");
        var key = File.ReadAllBytes(path);
        var mode = File.GetUnixFileMode(path);
        var directory = AuthKeyRules.DirectoryOf(configPath);
        var faults = AuthKeyRules
            .CheckDirectory(directory, File.GetUnixFileMode(directory))
            .AddRange(AuthKeyRules.Check(path, mode, key.Length));
        if (AuthKeyRules.CheckText(path, key) is { } typed)
            faults = faults.Add(typed);
        return new AuthReport(
            path,
            AuthKeyRules.Octal(mode),
            key.Length,
            $"SHA256:{Convert.ToHexStringLower(SHA256.HashData(key))}",
            faults.All(f => f.Severity != Severity.Error),
            [.. faults.Select(f => $"{f.What}; {f.Remedy}")]
        );
    }
}

/// <param name="Fingerprint">SHA-256 of the key: equal on all nodes, and does not reveal the key.</param>
/// <param name="Usable">The daemon would accept the key.</param>
internal sealed record AuthReport(
    string Path,
    string Mode,
    int Bytes,
    string Fingerprint,
    bool Usable,
    IReadOnlyList<string> Problems
);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true)]
[JsonSerializable(typeof(AuthReport))]
internal sealed partial class AuthJson : JsonSerializerContext;
