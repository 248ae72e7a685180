using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Drcm.Consensus.Tests.Support;

/// <summary>The loopback address that a certificate names for the download of its issuer. It counts connections and
/// closes them.</summary>
internal sealed class IssuerPlace : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Task _accepting;
    private int _visits;

    public IssuerPlace()
    {
        _listener.Start();
        _accepting = AcceptAsync();
    }

    public int Visits => Volatile.Read(ref _visits);

    /// <summary>Creates a certificate that is signed by an authority whose own certificate is sent nowhere.</summary>
    public SslStreamCertificateContext Certificate()
    {
        using var authorityKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=authority", authorityKey, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(
            new X509BasicConstraintsExtension(
                certificateAuthority: true,
                hasPathLengthConstraint: false,
                0,
                critical: true
            )
        );
        using var authority = request.CreateSelfSigned(
            DateTimeOffset.UtcNow.AddDays(-1),
            DateTimeOffset.UtcNow.AddDays(1)
        );
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var leaf = new CertificateRequest("CN=drcm", key, HashAlgorithmName.SHA256);
        leaf.CertificateExtensions.Add(
            new X509AuthorityInformationAccessExtension(
                ocspUris: null,
                caIssuersUris: [$"http://{_listener.LocalEndpoint}/issuer.cer"]
            )
        );
        using var signed = leaf.Create(
            authority,
            new DateTimeOffset(authority.NotBefore),
            new DateTimeOffset(authority.NotAfter),
            [1, 2, 3]
        );
        return SslStreamCertificateContext.Create(
            signed.CopyWithPrivateKey(key),
            additionalCertificates: null,
            offline: true
        );
    }

    public async ValueTask DisposeAsync()
    {
        _listener.Stop();
        await _accepting;
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                using var visitor = await _listener.AcceptSocketAsync();
                Interlocked.Increment(ref _visits);
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The test is over.
        }
    }
}
