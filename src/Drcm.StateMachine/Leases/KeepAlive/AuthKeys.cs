using System.Security.Cryptography;

namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>The keys derived from the auth key, the cluster's only secret (docs/internals/architecture.md, The key):
/// HKDF-SHA256 with one info string for each use, so that no key reveals another.</summary>
/// <param name="KeepAlive">Key of the HMAC on keep-alives and answers.</param>
/// <param name="Tls">Seed of the cluster's mutual TLS.</param>
public sealed record AuthKeys(byte[] KeepAlive, byte[] Tls)
{
    /// <summary>Length of the shortest accepted auth key. The key in the template has 2048 bytes.</summary>
    public const int AuthKeyBytesMin = 16;

    private const int KeyBytes = 32;

    /// <exception cref="ArgumentException">Fewer than <see cref="AuthKeyBytesMin"/> bytes.</exception>
    public static AuthKeys Derive(ReadOnlySpan<byte> authKey)
    {
        if (authKey.Length < AuthKeyBytesMin)
        {
            throw new ArgumentException(
                $"the auth key has {authKey.Length} bytes, at least {AuthKeyBytesMin} are needed; "
                    + "create one with: drcm auth init",
                nameof(authKey)
            );
        }
        return new AuthKeys(Expand(authKey, "drcm keep-alive v1"u8), Expand(authKey, "drcm tls v1"u8));
    }

    /// <summary>Password of the role with which the nodes copy a PostgreSQL database. Nobody has to distribute
    /// it.</summary>
    /// <param name="database">Nickname of the database.</param>
    public static string PasswordOf(ReadOnlySpan<byte> authKey, string database) =>
        Convert.ToHexStringLower(Expand(authKey, Encoding.UTF8.GetBytes($"drcm postgres v1 {database}")));

    private static byte[] Expand(ReadOnlySpan<byte> authKey, ReadOnlySpan<byte> info)
    {
        var key = new byte[KeyBytes];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, authKey, key, salt: default, info);
        return key;
    }
}
