using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Drcm.Node.Host.Network;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Views.Protocol.Joining;

namespace Drcm.Cli.Changing.Joining;

/// <summary>The node that has made a token, as the new host sees it: docs/internals/adr/0012-joining.md.</summary>
internal sealed class InvitingNode(IPEndPoint endPoint, InvitationToken token)
{
    /// <summary>The node may wait for the new daemon, and apply two files.</summary>
    public static readonly TimeSpan AnswerTimeout = GuestRequest.ArrivalTimeout + (3 * GuestWire.Timeout);

    /// <summary>The shortest round trip of the newest request; null: unknown.</summary>
    public RoundTrip? RoundTrip { get; private set; }

    /// <param name="node">If it has no address, it gets the one from which this host reaches the node.</param>
    /// <exception cref="ControlException">There is no answer.</exception>
    public async Task<GuestAnswer> AskAsync(GuestStep step, NewNode node, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(GuestWire.Timeout);
        var (what, remedy) = ("cannot be reached", $"open TCP port {endPoint.Port} there for this host");
        var isOther = false;
        try
        {
            using var socket = await GuestWire.ConnectAsync(
                () => new(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp),
                endPoint,
                timeout.Token
            );
            (what, remedy) = ("does not answer a join", "the token may be used or expired: run drcm node invite there");
            await socket.SendAsync(new[] { GuestWire.Mark }, timeout.Token);
            await using var tls = new SslStream(new NetworkStream(socket));
            await tls.AuthenticateAsClientAsync(Verifying(() => isOther = true), timeout.Token);

            RoundTrip = RoundTripOf(socket);
            (what, remedy) = ("has not finished its answer", "repeat the command");
            timeout.CancelAfter(AnswerTimeout);
            if (node.Address.Length == 0)
                node = node with { Address = $"{((IPEndPoint)socket.LocalEndPoint!).Address}" };
            var request = new GuestRequest(step, token.Secret.ToArray(), node, FeatureLevel.Newest);
            await GuestWire.WriteAsync(tls, request, ControlJson.Default.GuestRequest, timeout.Token);
            return await GuestWire.ReadAsync(
                tls,
                ControlJson.Default.GuestAnswer,
                GuestWire.AnswerBytesMax,
                timeout.Token
            );
        }
        catch (Exception e)
            when (e is SocketException or IOException or AuthenticationException
                || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested)
            )
        {
            throw isOther
                ? new ControlException(
                    $"{endPoint} is not the node that has made this token, so the token was not sent",
                    "paste the whole line of drcm node invite; a restart of drcm there ends its invitations",
                    ExitCodes.Failed
                )
                : new ControlException($"{endPoint} {what}{Cause(e)}", remedy, ExitCodes.Unavailable);
        }
    }

    /// <summary>Reads <c>tcpi_min_rtt</c> of TCP_INFO. The kernel measures it, so busy programs do not raise it.
    /// </summary>
    private static RoundTrip? RoundTripOf(Socket socket)
    {
        const int option = 11;
        const int offset = 148;
        Span<byte> info = stackalloc byte[offset + sizeof(int)];
        if (socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, option, info) < info.Length)
            return null;
        var microseconds = BitConverter.ToInt32(info[offset..]);
        return microseconds > 0 ? new RoundTrip(TimeSpan.FromMicroseconds(microseconds)) : null;
    }

    private static string Cause(Exception e) =>
        e switch
        {
            SocketException => $": {e.Message}",
            OperationCanceledException => " in time",
            _ => "",
        };

    /// <summary>Only the public key counts, so nothing is looked up or downloaded for the certificate.</summary>
    private SslClientAuthenticationOptions Verifying(Action refused) =>
        new()
        {
            TargetHost = "drcm",
            EnabledSslProtocols = SslProtocols.Tls13,
            AllowTlsResume = false,
            CertificateChainPolicy = new X509ChainPolicy
            {
                DisableCertificateDownloads = true,
                RevocationMode = X509RevocationMode.NoCheck,
                TrustMode = X509ChainTrustMode.CustomRootTrust,
            },
            RemoteCertificateValidationCallback = (_, certificate, _, _) =>
            {
                if (certificate is X509Certificate2 shown && token.IsOf(shown.PublicKey.ExportSubjectPublicKeyInfo()))
                    return true;
                refused();
                return false;
            },
        };
}
