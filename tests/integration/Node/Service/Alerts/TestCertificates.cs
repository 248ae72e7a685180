using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Drcm.Integration.Tests.Node.Service.Alerts;

/// <summary>A certificate authority and a certificate that it issued for 127.0.0.1. The certificate names an address
/// for its revocation list, as those of public authorities do, but nothing answers there.</summary>
internal sealed class TestCertificates : IDisposable
{
    private readonly TcpListener _revocations = new(IPAddress.Loopback, 0);

    public TestCertificates()
    {
        _revocations.Start();
        var (from, until) = (DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        using var authorityKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var authority = new CertificateRequest("CN=authority of a test", authorityKey, HashAlgorithmName.SHA256);
        authority.CertificateExtensions.Add(
            new X509BasicConstraintsExtension(
                certificateAuthority: true,
                hasPathLengthConstraint: false,
                0,
                critical: true
            )
        );
        using var signing = authority.CreateSelfSigned(from, until);
        AuthorityPem = signing.ExportCertificatePem();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var relay = new CertificateRequest("CN=relay", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        relay.CertificateExtensions.Add(names.Build());
        relay.CertificateExtensions.Add(
            CertificateRevocationListBuilder.BuildCrlDistributionPointExtension([
                $"http://{_revocations.LocalEndpoint}/revoked.crl",
            ])
        );
        using var signed = relay.Create(signing, from, until, [1, 2, 3]);
        Relay = signed.CopyWithPrivateKey(key);
    }

    public X509Certificate2 Relay { get; }

    public string AuthorityPem { get; }

    /// <summary>Whether somebody has requested the revocation list.</summary>
    public bool WasAsked => _revocations.Pending();

    public void Dispose()
    {
        Relay.Dispose();
        _revocations.Dispose();
    }
}
