using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Drcm.Node.Host.Network;
using Drcm.Node.Loop;
using Drcm.Node.Service.Control;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Joining;
using Drcm.StateMachine.Views.Protocol.Requests;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Service.Joining;

/// <summary>Opens invitations, and verifies the hosts that come with their tokens:
/// docs/internals/adr/0012-joining.md. Thread-safe.</summary>
internal sealed partial class Reception(Admission admission, TimeProvider clock, ILogger<Reception> logger)
{
    private const string NewToken = "run drcm node invite on a node for a new one";

    private readonly Lazy<SslStreamCertificateContext> _certificate = new(NewCertificate);
    private readonly Invitations _invitations = new(clock);
    private readonly Lock _lock = new();

    public async Task<ControlAnswer?> InviteAsync(
        ControlCall call,
        NodeInviteRequest request,
        CancellationToken cancellationToken
    )
    {
        var life = (request.Until - request.SentAt) ?? InvitationToken.LifeMax;
        if (life <= TimeSpan.Zero || life > InvitationToken.LifeMax)
        {
            return ControlAnswer.Refused(
                $"an invitation lasts at most {InvitationToken.LifeMax.TotalMinutes} minutes",
                "give a shorter time with --for",
                ControlRoutes.Usage
            );
        }
        try
        {
            var endPoint = admission.EndPoint();
            lock (_lock)
                CheckRoom();
            var what = $"invites a new host for {life.TotalSeconds:0} s, by {OperatorCommands.By(call.Actor, null)}";
            await admission.ReportAsync(call.Actor, JoinNews.Invited, "", what, cancellationToken);
            var pin = InvitationToken.PinOf(
                _certificate.Value.TargetCertificate.PublicKey.ExportSubjectPublicKeyInfo()
            );
            var address = endPoint.Port == ConfigDefaults.Port ? $"{endPoint.Address}" : $"{endPoint}";
            lock (_lock)
            {
                CheckRoom();
                var token = new InvitationToken(_invitations.Open(call.Actor, life).Secret, pin);
                return new ControlAnswer(Invitation: new(address, token.Text, clock.GetUtcNow() + life));
            }
        }
        catch (JoinRefusedException e)
        {
            return ControlAnswer.Refused(e.Message, "", ControlRoutes.Refused);
        }
    }

    /// <summary>Sends nothing while no invitation is open.</summary>
    /// <returns>Whether the host has got an answer.</returns>
    public async Task<bool> TryServeAsync(Socket socket, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_invitations.OpenCount == 0)
                return false;
        }
        try
        {
            var from = (IPEndPoint)socket.RemoteEndPoint!;
            await using var tls = new SslStream(new NetworkStream(socket));
            var request = await ReadAsync(socket, tls, cancellationToken);
            if (await AnswerAsync(request, from, cancellationToken) is not { } answer)
                return false;
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            timeout.CancelAfter(GuestWire.Timeout);
            await GuestWire.WriteAsync(tls, answer, ControlJson.Default.GuestAnswer, timeout.Token);
            return true;
        }
        catch (Exception e)
            when (e
                    is IOException
                        or SocketException
                        or AuthenticationException
                        or OperationCanceledException
                        or ObjectDisposedException
            )
        {
            LogBroken(e.Message);
            return false;
        }
    }

    /// <summary>Only its public key counts. The private one never leaves this process.</summary>
    private static SslStreamCertificateContext NewCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var certificate = new CertificateRequest("CN=drcm", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.UnixEpoch.AddYears(1000)
        );
        return SslStreamCertificateContext.Create(certificate, additionalCertificates: null, offline: true);
    }

    private void CheckRoom()
    {
        if (_invitations.OpenCount >= Invitations.OpenMax)
            throw new JoinRefusedException($"{Invitations.OpenMax} invitations are open; use one, or wait for its end");
    }

    private async Task<GuestRequest> ReadAsync(Socket socket, SslStream tls, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(GuestWire.Timeout);
        await socket.ReceiveAsync(new[] { GuestWire.Mark }, timeout.Token);
        var options = new SslServerAuthenticationOptions
        {
            EnabledSslProtocols = SslProtocols.Tls13,
            ServerCertificateContext = _certificate.Value,
            AllowTlsResume = false,
        };
        await tls.AuthenticateAsServerAsync(options, timeout.Token);
        return await GuestWire.ReadAsync(
            tls,
            ControlJson.Default.GuestRequest,
            GuestWire.RequestBytesMax,
            timeout.Token
        );
    }

    /// <summary>Judges the token, and does the step.</summary>
    /// <returns>Null: the last invitation has ended meanwhile.</returns>
    private async Task<GuestAnswer?> AnswerAsync(GuestRequest request, IPEndPoint sender, CancellationToken stop)
    {
        var from = sender.Address.ToString();
        var notRoot = sender.Port > GuestWire.RootPortMax ? "was not sent by root, or came through a proxy" : null;
        var host = $"{request.Node.Hostname} at {from}";
        Task<GuestAnswer> answer;
        lock (_lock)
        {
            var ticket = _invitations.Find(request.Secret);
            // The host has lost the answer. It gets the same one, also if the invitation has ended since.
            if (request.Step == GuestStep.Add && ticket is { Adding: { } adding } && ticket.Host == host)
                answer = adding;
            else if (_invitations.OpenCount == 0)
                return null;
            else if ((notRoot ?? _invitations.WhyNot(ticket, host)) is { } why)
            {
                var isLast = _invitations.CountWrong();
                answer = Task.Run(() => RefuseAsync(from, why, isLast, stop), stop);
            }
            else if (request.Step == GuestStep.Add)
                answer = ticket!.Adding = Task.Run(() => AddAsync(ticket, stop), stop);
            else
                answer = Task.Run(() => FetchAsync(ticket!, host, request, from, stop), stop);
        }
        try
        {
            return await answer;
        }
        catch (JoinRefusedException e)
        {
            LogNotJoined(from, e.Message);
            return new GuestAnswer(e.Message);
        }
    }

    private async Task<GuestAnswer> RefuseAsync(string from, string why, bool isLast, CancellationToken stop)
    {
        var end = isLast ? $"; after {Invitations.WrongMax} wrong tokens, all its invitations have ended" : "";
        try
        {
            await admission.ReportAsync(
                admission.Actor,
                JoinNews.Refused,
                from,
                $"refuses the host at {from}: its token {why}{end}",
                stop
            );
        }
        catch (JoinRefusedException)
        {
            // Without a leader, only this node's log file has the refusal. The host learns nothing about the cluster.
        }
        throw new JoinRefusedException($"the token {why}; {NewToken}");
    }

    private async Task<GuestAnswer> FetchAsync(
        Ticket ticket,
        string host,
        GuestRequest request,
        string from,
        CancellationToken stop
    )
    {
        var (plan, offer) = admission.Prepare(request, _invitations.Remaining(ticket));
        lock (_lock)
        {
            // Another host may have come with the same token since it was judged.
            if (_invitations.WhyNot(ticket, host) is { } why)
                throw new JoinRefusedException($"the token {why}");
            if (ticket.Adding is { IsCompleted: false })
                throw new JoinRefusedException("the cluster still waits for the last attempt; repeat this in a minute");
            (ticket.Host, ticket.Adding) = (host, null);
        }
        await admission.ReportAsync(
            ticket.Actor,
            JoinNews.Admitted,
            from,
            $"gives the auth key to {request.Node.Hostname} at {from}, which is to become {plan.Node.Id}",
            stop
        );
        lock (_lock)
            ticket.Plan = plan;
        return new GuestAnswer(Offer: offer);
    }

    private async Task<GuestAnswer> AddAsync(Ticket ticket, CancellationToken stop)
    {
        var plan = ticket.Plan ?? throw new JoinRefusedException("the host has no key yet; repeat the command");
        await admission.AddAsync(ticket.Actor, plan, stop);
        lock (_lock)
            ticket.IsUsed = true;
        return new GuestAnswer();
    }

    [LoggerMessage(2700, LogLevel.Warning, "the host at {From} has not joined: {Reason}")]
    private partial void LogNotJoined(string from, string reason);

    [LoggerMessage(2701, LogLevel.Debug, "the connection of a new host ended early: {Reason}")]
    private partial void LogBroken(string reason);
}
