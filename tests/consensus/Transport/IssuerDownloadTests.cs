using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Drcm.Consensus.Tests.Support;
using Drcm.Consensus.Transport;

namespace Drcm.Consensus.Tests.Transport;

/// <summary>A stranger's certificate can name an address from which its issuer can be downloaded. By default, the
/// runtime connects there before it asks whether the certificate is accepted.</summary>
public sealed class IssuerDownloadTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Handshake_StrangersCertificateNamesAPlace_NobodyGoesThere(bool isServer)
    {
        using var limit = new Limit();
        await using var place = new IssuerPlace();
        var (ours, theirs) = await SocketsAsync(limit.Token);
        await using var own = new PeerStream(ours, Secret.Keys());
        await using var stranger = new SslStream(new NetworkStream(theirs, ownsSocket: true));

        var proving = isServer ? own.ProveAsServerAsync(limit.Token) : own.ProveAsClientAsync(limit.Token);
        await IgnoringRefusalAsync(
            isServer
                ? AsClientAsync(stranger, place, limit.Token)
                : AsServerAsync(stranger, place, downloads: false, limit.Token)
        );

        await Assert.ThrowsAsync<AuthenticationException>(() => proving);
        Assert.Equal(0, place.Visits);
    }

    /// <summary>Control test: shows that the test above would detect a download.</summary>
    [Fact]
    public async Task Handshake_ServerThatFetchesIssuers_GoesThere()
    {
        using var limit = new Limit();
        await using var place = new IssuerPlace();
        await using var other = new IssuerPlace();
        var (ours, theirs) = await SocketsAsync(limit.Token);
        await using var server = new SslStream(new NetworkStream(ours, ownsSocket: true));
        await using var stranger = new SslStream(new NetworkStream(theirs, ownsSocket: true));

        await Task.WhenAll(
            IgnoringRefusalAsync(AsServerAsync(server, other, downloads: true, limit.Token)),
            IgnoringRefusalAsync(AsClientAsync(stranger, place, limit.Token))
        );

        Assert.NotEqual(0, place.Visits);
    }

#pragma warning disable CA5359 // The test's client accepts any certificate.
    private static Task AsClientAsync(SslStream stranger, IssuerPlace place, CancellationToken cancellationToken) =>
        stranger.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions
            {
                TargetHost = "drcm",
                ClientCertificateContext = place.Certificate(),
                RemoteCertificateValidationCallback = (_, _, _, _) => true,
                CertificateChainPolicy = new X509ChainPolicy
                {
                    DisableCertificateDownloads = true,
                    RevocationMode = X509RevocationMode.NoCheck,
                },
            },
            cancellationToken
        );

    private static Task AsServerAsync(
        SslStream stranger,
        IssuerPlace place,
        bool downloads,
        CancellationToken cancellationToken
    ) =>
        stranger.AuthenticateAsServerAsync(
            new SslServerAuthenticationOptions
            {
                ServerCertificateContext = place.Certificate(),
                ClientCertificateRequired = true,
                RemoteCertificateValidationCallback = (_, _, _, _) => true,
                CertificateChainPolicy = new X509ChainPolicy
                {
                    DisableCertificateDownloads = !downloads,
                    RevocationMode = X509RevocationMode.NoCheck,
                },
            },
            cancellationToken
        );
#pragma warning restore CA5359

    private static async Task IgnoringRefusalAsync(Task handshake)
    {
        try
        {
            await handshake;
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            // The other side has closed the connection.
        }
    }

    private static async Task<(Socket Accepted, Socket Connected)> SocketsAsync(CancellationToken cancellationToken)
    {
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen(1);
        var connected = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await connected.ConnectAsync(listener.LocalEndPoint!, cancellationToken);
        return (await listener.AcceptAsync(cancellationToken), connected);
    }
}
