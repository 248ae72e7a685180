using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Drcm.Consensus.Transport;

/// <summary>The keys with which members authenticate each other at the TLS handshake. Each member derives the same
/// P-256 key from the cluster's auth key, and proves that it has it. Only the public key in a certificate is compared;
/// its names and dates are ignored. While keys are rotated (O22), several keys are accepted and one is shown.
/// Thread-safe.</summary>
public sealed class TransportKeys
{
    /// <summary>Size of a seed.</summary>
    public const int SeedBytes = 32;

    private static readonly DateTimeOffset NotBefore = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset NotAfter = new(2999, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Order of the group of P-256 (SEC 2, section 2.4.2). A private key is smaller than this
    /// number.</summary>
    private static readonly byte[] Order = Convert.FromHexString(
        "FFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551"
    );

    private volatile Set _set;

    /// <param name="seeds">32 bytes each. The key of the first seed is shown, the keys of all seeds are
    /// accepted.</param>
    /// <exception cref="ArgumentException">No seed, or one of another size.</exception>
    public TransportKeys(params IReadOnlyList<byte[]> seeds) => _set = Set.Of(seeds);

    /// <summary>Replaces the keys, from the next handshake on. If either side of a connection showed a key that is no
    /// longer accepted, the connection is replaced and closed (<see cref="TcpTransport"/>).</summary>
    /// <exception cref="ArgumentException">No seed, or one of another size.</exception>
    public void Replace(params IReadOnlyList<byte[]> seeds)
    {
        _set = Set.Of(seeds);
        Replaced?.Invoke(this, EventArgs.Empty);
    }

    /// <summary>Raised after each replacement, on the thread that replaced the keys. Handlers must not block.</summary>
    internal event EventHandler? Replaced;

    internal SslStreamCertificateContext Shown => _set.Shown;

    internal bool Accepts(X509Certificate? certificate) =>
        certificate is X509Certificate2 shown && AcceptsKey(PublicKeyOf(shown));

    internal bool AcceptsKey(byte[] publicKey) =>
        _set.Accepted.Any(a => CryptographicOperations.FixedTimeEquals(a, publicKey));

    internal static byte[] PublicKeyOf(X509Certificate2 certificate) =>
        certificate.PublicKey.ExportSubjectPublicKeyInfo();

    private sealed record Set(SslStreamCertificateContext Shown, byte[][] Accepted)
    {
        public static Set Of(IReadOnlyList<byte[]> seeds)
        {
            if (seeds.Count == 0 || seeds.Any(s => s.Length != SeedBytes))
            {
                throw new ArgumentException($"one or more seeds of {SeedBytes} bytes are needed", nameof(seeds));
            }

            var certificates = seeds.Select(CertificateOf).ToArray();
            return new(
                SslStreamCertificateContext.Create(certificates[0], additionalCertificates: null, offline: true),
                [.. certificates.Select(PublicKeyOf)]
            );
        }

        private static X509Certificate2 CertificateOf(byte[] seed)
        {
            var scalar = (byte[])seed.Clone();
            while (scalar.AsSpan().SequenceCompareTo(Order) >= 0 || !scalar.AsSpan().ContainsAnyExcept((byte)0))
            {
                scalar = SHA256.HashData(scalar);
            }

            using var key = ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = scalar });
            return new CertificateRequest("CN=drcm", key, HashAlgorithmName.SHA256).CreateSelfSigned(
                NotBefore,
                NotAfter
            );
        }
    }
}
