using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Net.Sockets;
using Drcm.Node.Host.Files;
using Drcm.StateMachine.Configuration.Model;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;

namespace Drcm.Node.Service.Alerts;

/// <summary>Sends a mail to the relay of a row by SMTP (RFC 5321). A relay accepts or refuses each recipient
/// separately. After a temporary refusal (4yz), the recipient is part of the next attempt; a permanent one (5yz) does
/// not affect the others.</summary>
internal sealed class RelayChannel(AlertRow row, string hostname)
{
    /// <summary>Time limit for the TCP connection, so that a host that is off is noticed soon.</summary>
    public static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Time limit for the greeting and each reply (RFC 5321, 4.5.3.2.1 to 4.5.3.2.5: 2 to 5
    /// minutes).</summary>
    public static readonly TimeSpan DefaultReplyTimeout = TimeSpan.FromMinutes(5);

    /// <summary>Time limit for the text and the reply to it (4.5.3.2.6). The relay may have accepted the mail long
    /// before it replies. If the client did not wait, it would send the mail a second time.</summary>
    public static readonly TimeSpan LastReplyTimeout = TimeSpan.FromMinutes(10);

    /// <summary>Time limit for QUIT, when the relay already has the mail.</summary>
    private static readonly TimeSpan QuitTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Time limit for fetching issuer certificates that the relay should have sent. A site without the
    /// internet cannot fetch them.</summary>
    private static readonly TimeSpan IssuerTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Default <see cref="DefaultReplyTimeout"/>.</summary>
    public TimeSpan ReplyTimeout { get; init; } = DefaultReplyTimeout;

    private const int PortPlain = 25;
    private const int PortTls = 465;

    /// <param name="before">Result of the earlier attempts; null: the mail is for all recipients.</param>
    public async Task<AlertResult> SendAsync(
        MimeMessage mail,
        MailProgress? before,
        CancellationToken cancellationToken
    )
    {
        using var client = new RelayClient(row.Tls) { Timeout = (int)ReplyTimeout.TotalMilliseconds };
        var (host, port) = Endpoint();
        var to = before?.Left ?? row.To;
        var request = new TolerantRequest(mail, to) { TransferProgress = client };
        try
        {
            using var socket = await ConnectAsync(host, port, cancellationToken);
            // A name without a dot is not a full host name; RFC 5321 then asks for the address.
            client.LocalDomain = hostname.Contains('.', StringComparison.Ordinal)
                ? hostname
                : Plain(((IPEndPoint)socket.LocalEndPoint!).Address);
            await client.ConnectAsync(socket, host, port, Security(), cancellationToken);
            if (row.User.Length > 0)
                await client.AuthenticateAsync(row.User, await PasswordAsync(cancellationToken), cancellationToken);
            await client.SendAsync(FormatOptions.Default, request, cancellationToken);
            await QuitAsync(client, cancellationToken);
        }
        catch (Exception e)
            when (e
                    is IOException
                        or SocketException
                        or UnauthorizedAccessException
                        or CommandException
                        or ProtocolException
                        or TimeoutException
                        or SslHandshakeException
                        or AuthenticationException
                        or NotSupportedException
                        or InvalidOperationException
            )
        {
            return NotTaken(request, before, to, e);
        }
        return Taken(request, before);
    }

    private AlertResult Taken(TolerantRequest request, MailProgress? before)
    {
        var progress = new MailProgress(
            [.. request.Deferred.Select(d => d.Address)],
            [.. before?.Refused ?? [], .. request.Refused.Select(r => r.Why)],
            HasArrived: true
        );
        return progress is { Left.IsEmpty: true, Refused.IsEmpty: true }
            ? new AlertResult(true, $"{row.Relay} took it for {string.Join(", ", row.To)}")
            : InPart(progress, request.Deferred.Select(d => d.Why));
    }

    /// <summary>After a permanent refusal, a recipient is not tried again unless all were refused.</summary>
    private AlertResult NotTaken(TolerantRequest request, MailProgress? before, ImmutableArray<string> to, Exception e)
    {
        var progress = new MailProgress(
            [.. to.Except(request.Refused.Select(r => r.Address), StringComparer.Ordinal)],
            [.. before?.Refused ?? [], .. request.Refused.Select(r => r.Why)],
            before?.HasArrived == true
        );
        if (progress is { Left.IsEmpty: true, HasArrived: true })
            return InPart(progress, []);
        var isOfRecipients = !request.WasAnyTaken && request.Refused.Count + request.Deferred.Count > 0;
        var why = isOfRecipients
            ? string.Join("; ", request.Refused.Concat(request.Deferred).Select(r => r.Why))
            : OneLine(e.Message);
        return AlertResult.Failed($"{row.Relay}: {why}") with
        {
            IsForGood = isOfRecipients
                ? progress.Left.IsEmpty
                : e is SmtpCommandException { StatusCode: >= (SmtpStatusCode)500 },
            Progress = progress.Left.IsEmpty ? null : progress,
        };
    }

    private AlertResult InPart(MailProgress progress, IEnumerable<string> deferred) =>
        new(
            true,
            $"{row.Relay}: {string.Join("; ", progress.Refused.Concat(deferred))}; the other recipients have it",
            IsWhole: false
        )
        {
            Progress = progress,
        };

    private static async Task<Socket> ConnectAsync(string host, int port, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(ConnectTimeout);
        try
        {
            await socket.ConnectAsync(host, port, timeout.Token);
            return socket;
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            socket.Dispose();
            throw new TimeoutException($"no connection within {ConnectTimeout.TotalSeconds:0} s", e);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Ignores errors, because the relay has the mail already.</summary>
    private static async Task QuitAsync(SmtpClient client, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(QuitTimeout);
        try
        {
            await client.DisconnectAsync(quit: true, timeout.Token);
        }
        catch (Exception e)
            when (e
                    is IOException
                        or SocketException
                        or CommandException
                        or ProtocolException
                        or TimeoutException
                        or OperationCanceledException
            )
        {
            // The relay may close the connection first.
        }
    }

    private (string Host, int Port) Endpoint()
    {
        var port = row.Tls == AlertTls.Tls ? PortTls : PortPlain;
        var colon = row.Relay.LastIndexOf(':');
        var hasPort = colon > row.Relay.LastIndexOf(']');
        if (hasPort)
            port = int.Parse(row.Relay.AsSpan(colon + 1), System.Globalization.CultureInfo.InvariantCulture);
        return ((hasPort ? row.Relay[..colon] : row.Relay).Trim('[', ']'), port);
    }

    private SecureSocketOptions Security() =>
        row.Tls switch
        {
            AlertTls.Auto => SecureSocketOptions.StartTlsWhenAvailable,
            AlertTls.StartTls => SecureSocketOptions.StartTls,
            AlertTls.Tls => SecureSocketOptions.SslOnConnect,
            AlertTls.None => SecureSocketOptions.None,
        };

    private async Task<string> PasswordAsync(CancellationToken cancellationToken)
    {
        using var reader = new StreamReader(row.PasswordFile);
        return await reader.ReadLineAsync(cancellationToken) ?? "";
    }

    /// <summary>The address without a scope; an IPv4 address is not written as IPv6.</summary>
    private static string Plain(IPAddress address) =>
        (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : new IPAddress(address.GetAddressBytes())).ToString();

    private static string OneLine(string text) => text.ReplaceLineEndings(" ").Trim();

    private sealed class RelayClient : SmtpClient, ITransferProgress
    {
        private readonly bool _isChecked;

        [SuppressMessage(
            "Security",
            "CA5359",
            Justification = "Only where plain text would be taken as well; nothing secret goes that way, "
                + "the reader refuses a user without tls."
        )]
        public RelayClient(AlertTls tls)
        {
            // Auto also sends plain text, and an unsigned certificate is not worse than that.
            _isChecked = tls != AlertTls.Auto;
            if (!_isChecked)
                ServerCertificateValidationCallback = (_, _, _, _) => true;
            // Lists of revoked certificates are on the internet, which a site may not reach.
            CheckCertificateRevocation = false;
        }

        public void Report(long bytesTransferred, long totalSize) => Report(bytesTransferred);

        /// <summary>Called while the text is being sent. The reply to it may take longer than others.</summary>
        public void Report(long bytesTransferred) => Timeout = (int)LastReplyTimeout.TotalMilliseconds;

        /// <summary>Missing issuers are fetched only if the certificate is checked.</summary>
        protected override SslClientAuthenticationOptions GetSslClientAuthenticationOptions(
            string host,
            RemoteCertificateValidationCallback remoteCertificateValidationCallback
        )
        {
            var options = base.GetSslClientAuthenticationOptions(host, remoteCertificateValidationCallback);
            options.CertificateChainPolicy = _isChecked ? HostAuthorities.Policy() : HostAuthorities.None();
            options.CertificateChainPolicy.UrlRetrievalTimeout = IssuerTimeout;
            return options;
        }
    }

    /// <summary>Notes the answer for each recipient, and sends the mail to those that are accepted.</summary>
    private sealed class TolerantRequest(MimeMessage mail, IEnumerable<string> to)
        : SmtpSendRequest(mail, mail.From.Mailboxes.First(), to.Select(a => new MailboxAddress("", a)))
    {
        /// <summary>Permanent refusals.</summary>
        public List<(string Address, string Why)> Refused { get; } = [];

        /// <summary>Temporary refusals.</summary>
        public List<(string Address, string Why)> Deferred { get; } = [];

        public bool WasAnyTaken { get; private set; }

        public override void OnRecipientNotAccepted(MailboxAddress mailbox, SmtpResponse response)
        {
            var why = $"{mailbox.Address} was refused: {(int)response.StatusCode} {OneLine(response.ResponseText)}";
            // Some relays use 552 for "too many recipients", which is temporary (4.5.3.1.10).
            if ((int)response.StatusCode is < 500 or 552)
                Deferred.Add((mailbox.Address, why));
            else
                Refused.Add((mailbox.Address, why));
        }

        public override void OnRecipientAccepted(MailboxAddress mailbox, SmtpResponse response) => WasAnyTaken = true;
    }
}
