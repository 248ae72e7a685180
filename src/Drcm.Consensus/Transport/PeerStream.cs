using System.Diagnostics;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Drcm.Consensus.Transport;

/// <summary>One connection between members, with TLS 1.3. Both sides prove that they have the key. The stream measures
/// how long it has received nothing since the newest bytes were written.</summary>
internal sealed class PeerStream : SslStream
{
    private readonly Socket _socket;
    private readonly TransportKeys _keys;
    private readonly List<byte[]> _shownKeys = [];
    private long _waitsSince;

    public PeerStream(Socket socket, TransportKeys keys)
        : base(new NetworkStream(socket, ownsSocket: true), leaveInnerStreamOpen: false) =>
        (_socket, _keys) = (socket, keys);

    /// <summary>Name that the server on the other side has sent.</summary>
    public string PeerName { get; set; } = "";

    /// <summary>For a connection of the engine: generation of the log of the member that opened it.</summary>
    public string Generation { get; set; } = "";

    /// <summary>Whether one of the two sides used a key that is no longer accepted.</summary>
    public bool IsRetired => !_shownKeys.TrueForAll(_keys.AcceptsKey);

    public EndPoint? LocalEndPoint => _socket.LocalEndPoint;

    public EndPoint? RemoteEndPoint => _socket.RemoteEndPoint;

    /// <summary>True if there is no unread data and the connection is still open.</summary>
    public bool IsQuiet
    {
        get
        {
            try
            {
                return !_socket.Poll(TimeSpan.Zero, SelectMode.SelectRead);
            }
            catch (Exception e) when (e is ObjectDisposedException or SocketException)
            {
                return false;
            }
        }
    }

    public TimeSpan Unanswered
    {
        get
        {
            var since = Volatile.Read(ref _waitsSince);
            return since == 0 ? TimeSpan.Zero : Stopwatch.GetElapsedTime(since);
        }
    }

    /// <exception cref="AuthenticationException">The other side has another key, or does not support TLS
    /// 1.3.</exception>
    public async Task ProveAsClientAsync(CancellationToken cancellationToken)
    {
        var shown = _keys.Shown;
        await AuthenticateAsClientAsync(
            new()
            {
                TargetHost = "drcm",
                EnabledSslProtocols = SslProtocols.Tls13,
                ClientCertificateContext = shown,
                RemoteCertificateValidationCallback = (_, certificate, _, _) => _keys.Accepts(certificate),
                AllowRenegotiation = false,
                AllowTlsResume = false,
                CertificateChainPolicy = NothingRemote(),
            },
            cancellationToken
        );
        Remember(shown);
    }

    /// <exception cref="AuthenticationException">The other side has another key or shows none, or does not support TLS
    /// 1.3.</exception>
    public async Task ProveAsServerAsync(CancellationToken cancellationToken)
    {
        var shown = _keys.Shown;
        await AuthenticateAsServerAsync(
            new SslServerAuthenticationOptions
            {
                EnabledSslProtocols = SslProtocols.Tls13,
                ServerCertificateContext = shown,
                ClientCertificateRequired = true,
                RemoteCertificateValidationCallback = (_, certificate, _, _) => _keys.Accepts(certificate),
                AllowRenegotiation = false,
                AllowTlsResume = false,
                CertificateChainPolicy = NothingRemote(),
            },
            cancellationToken
        );
        Remember(shown);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Interlocked.CompareExchange(ref _waitsSince, Stopwatch.GetTimestamp(), 0);
        return base.WriteAsync(buffer, cancellationToken);
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var count = await base.ReadAsync(buffer, cancellationToken);
        Volatile.Write(ref _waitsSince, 0);
        return count;
    }

    /// <summary>Closes the connection at once, even during a read or a write.</summary>
    public void Abort() => _socket.Dispose();

    /// <summary>The runtime builds a certificate chain before it calls our check. By default, it would download issuers
    /// from any address that the other side's certificate names. Only the public key counts here.</summary>
    private static X509ChainPolicy NothingRemote() =>
        new()
        {
            DisableCertificateDownloads = true,
            RevocationMode = X509RevocationMode.NoCheck,
            TrustMode = X509ChainTrustMode.CustomRootTrust,
        };

    private void Remember(SslStreamCertificateContext shown)
    {
        _shownKeys.Add(TransportKeys.PublicKeyOf(shown.TargetCertificate));
        _shownKeys.Add(TransportKeys.PublicKeyOf((X509Certificate2)RemoteCertificate!));
    }
}
