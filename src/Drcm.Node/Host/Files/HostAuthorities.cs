using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Drcm.Node.Host.Clock;

namespace Drcm.Node.Host.Files;

/// <summary>The certificate authorities that this host trusts. Only alerts need them. By itself, the runtime reads all
/// of them for the first TLS handshake, and again after five minutes. That would delay the connections between nodes,
/// which need no authority, by a tenth of a second or more. Thread-safe.</summary>
internal static partial class HostAuthorities
{
    /// <summary>The variables of OpenSSL. The second one may name several directories, separated by colons.</summary>
    private const string FileVariable = "SSL_CERT_FILE";
    private const string DirectoriesVariable = "SSL_CERT_DIR";

    /// <summary>Debian, RHEL and SUSE have this directory, or a link of this name.</summary>
    private const string UsualDirectory = "/etc/ssl/certs";

    /// <summary>Where OpenSSL looks on Debian and on RHEL if <see cref="FileVariable"/> is not set.</summary>
    private static readonly string[] UsualFiles = ["/usr/lib/ssl/cert.pem", "/etc/pki/tls/cert.pem"];

    /// <summary>An authority that an administrator adds or removes counts after this time.</summary>
    private static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(1);

    private static volatile Known? _known;

    /// <summary>Leaves the runtime without authorities: it looks up their places only once. After that, a client
    /// refuses every server unless it uses <see cref="Policy"/>.</summary>
    /// <remarks>Call it before the first use of a certificate, and before other threads read the environment.</remarks>
    public static void HideFromRuntime()
    {
        var former = Array.ConvertAll([FileVariable, DirectoriesVariable], name =>
            (name, value: Environment.GetEnvironmentVariable(name))
        );
        foreach (var (name, _) in former)
            _ = setenv(name, "/dev/null", overwrite: 1);
        using (var store = new X509Store(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly))
            _ = store.Certificates;
        foreach (var (name, value) in former)
            _ = value is null ? unsetenv(name) : setenv(name, value, overwrite: 1);
    }

    /// <summary>Accepts certificates of the host's authorities. Lists of revoked ones are on the internet, which a site
    /// may not reach.</summary>
    public static X509ChainPolicy Policy()
    {
        if (_known is not { } known || MonotonicClock.Now - known.At > KeptFor)
            _known = known = new Known(MonotonicClock.Now, Read());
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        policy.CustomTrustStore.AddRange(known.Authorities);
        return policy;
    }

    /// <summary>For a client that accepts any certificate: it downloads no issuers.</summary>
    public static X509ChainPolicy None() =>
        new() { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck };

    /// <summary>Files that cannot be read and damaged certificates are left out.</summary>
    internal static X509Certificate2[] In(IEnumerable<string> directories, IEnumerable<string> files) =>
        [
            .. directories
                .SelectMany(d => BestEffort.Read(() => Directory.GetFiles(d), []))
                .Concat(files)
                .SelectMany(path => Blocks(BestEffort.Read(() => File.ReadAllText(path), "")))
                // Most are there three times: in a bundle, under their name, and under their hash.
                .Distinct(StringComparer.Ordinal)
                .Select(Parse)
                .OfType<X509Certificate2>(),
        ];

    private static X509Certificate2[] Read() =>
        In(
            (Environment.GetEnvironmentVariable(DirectoriesVariable) ?? UsualDirectory).Split(
                ':',
                StringSplitOptions.RemoveEmptyEntries
            ),
            Environment.GetEnvironmentVariable(FileVariable) is { Length: > 0 } file ? [file] : UsualFiles
        );

    private static IEnumerable<string> Blocks(string text)
    {
        for (
            var rest = text.AsMemory();
            PemEncoding.TryFind(rest.Span, out var found);
            rest = rest[found.Location.End..]
        )
        {
            if (rest.Span[found.Label] is "CERTIFICATE")
                yield return rest[found.Location].ToString();
        }
    }

    private static X509Certificate2? Parse(string block)
    {
        try
        {
            return X509Certificate2.CreateFromPem(block);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int setenv(string name, string value, int overwrite);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int unsetenv(string name);

    private sealed record Known(TimeSpan At, X509Certificate2[] Authorities);
}
