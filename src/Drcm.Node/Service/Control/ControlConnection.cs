using System.Net.Sockets;
using System.Text.Json;
using Drcm.Node.History.LogTool;
using Drcm.Node.Host.Scripts.Native;
using Drcm.Node.Loop;
using Drcm.Node.Service.Commands;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Control;

/// <summary>Handles one request and sends its answer.</summary>
/// <param name="user">The user who asks, as reported by the kernel.</param>
internal sealed class ControlConnection(Socket socket, ControlOptions options, uint user) : IDisposable
{
    /// <summary>First size of the buffer for the request line; it grows up to the limit.</summary>
    private const int BufferBytes = 4096;

    /// <summary>Longest time that is given to a timer. No client follows events for that long.</summary>
    private static readonly TimeSpan TimerMax = TimeSpan.FromDays(40);

    private const int UnavailableCode = 3;
    private const int RefusedCode = 1;
    private const int UsageCode = 2;

    /// <summary>Release of this daemon.</summary>
    public static string Version { get; } = ProductVersion.Text.Split('+')[0];

    public static byte[] Encode(ControlAnswer answer) =>
        [.. JsonSerializer.SerializeToUtf8Bytes(answer, ControlJson.Default.ControlAnswer), (byte)'\n'];

    private string Actor => $"operator:{(Accounts.TryFindUser(user, out var account) ? account.Name : user.ToString(CultureInfo.InvariantCulture))}";

    public void Dispose() => socket.Dispose();

    public async Task ServeAsync(IControlHandler handler, CancellationToken cancellationToken)
    {
        var (request, rest) = await ReadAsync(cancellationToken);
        try
        {
            if (request is not null) rest = await AnswerAsync(handler, request, cancellationToken);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            // For example, the log is opened again while this node becomes a voter.
            rest = ControlAnswer.Refused($"the daemon could not finish its answer: {e.Message}", "see drcm status, then try again", UnavailableCode);
        }

        if (rest is not null) await SendAsync(rest, cancellationToken);
        if (rest?.Error is null) await SendAsync(ControlAnswer.End, cancellationToken);
    }

    /// <summary>Sends an answer that has several parts.</summary>
    /// <returns>What is left to send: an answer of one part, or a refusal; null: nothing.</returns>
    private async Task<ControlAnswer?> AnswerAsync(IControlHandler handler, ControlRequest request, CancellationToken cancellationToken) => request.Command switch
    {
        ControlProtocol.Status => new ControlAnswer(Status: await handler.StatusAsync(cancellationToken)),
        ControlProtocol.Ping => new ControlAnswer(Ping: Ping(await handler.StatusAsync(cancellationToken))),
        ControlProtocol.VersionCommand => new ControlAnswer(Version: new VersionAnswer((await handler.StatusAsync(cancellationToken)).Cluster.Node, Version, ControlProtocol.Version)),
        ControlProtocol.RotateKey or ControlProtocol.KeyProgressCommand => await KeyAsync(handler, request, cancellationToken),
        ControlProtocol.Why => await SendWhyAsync(handler, request, cancellationToken),
        ControlProtocol.AuditVerify or ControlProtocol.AuditRebuild => new ControlAnswer(Audit: await handler.AuditAsync(request.Command == ControlProtocol.AuditRebuild, cancellationToken)),
        ControlProtocol.AuditReport => await SendReportAsync(handler, request, cancellationToken),
        ControlProtocol.SyncStatus or ControlProtocol.SyncRun or ControlProtocol.SyncBegin or ControlProtocol.SyncEnd =>
            await SendAllAsync(await handler.SyncAsync(request.Command, request.Sync ?? new SyncRequest(), user, cancellationToken), cancellationToken),
        ControlProtocol.AlertsTest => new ControlAnswer(Command: await handler.TestAlertsAsync(request.Name, cancellationToken)),
        ControlProtocol.Events => await SendEventsAsync(handler, request, cancellationToken),
        ControlProtocol.ConfigPreview => await PreviewAsync(handler, request, cancellationToken),
        ControlProtocol.Forecast => await ForecastAsync(handler, request, cancellationToken),
        ControlProtocol.State => new ControlAnswer(State: await handler.StateAsync(cancellationToken)),
        ControlProtocol.ClusterRecovery => new ControlAnswer(Recovery: await handler.RecoveryAsync(cancellationToken)),
        ControlProtocol.DiskFence => new ControlAnswer(Command: await handler.CommandAsync(Actor, request, cancellationToken)),
        ControlProtocol.ClusterRecover => new ControlAnswer(Command: await handler.RecoverAsync(Actor, request, cancellationToken)),
        ControlProtocol.PostgresPreview => new ControlAnswer(Postgres: await handler.PostgresPlanAsync(request.Name ?? "", cancellationToken)),
        ControlProtocol.PostgresInit when await handler.InitPostgresAsync(Actor, request.Name ?? "", cancellationToken) is { } answer => new ControlAnswer(Command: answer),
        ControlProtocol.PostgresInit => NoLeader,
        ControlProtocol.DiskInit when request is { Node: { } node, Disk: { } order } => new ControlAnswer(Disk: await handler.InitDiskAsync(node, order, cancellationToken)),
        ControlProtocol.PostgresRestart => new ControlAnswer(Command: await handler.RestartPostgresAsync(request.Name ?? "", cancellationToken)),
        var command when OperatorCommands.IsOne(command) || FailedStopHandler.Takes(command) => await handler.CommandAsync(Actor, request, cancellationToken) is { } answer
            ? new ControlAnswer(Command: answer)
            : NoLeader,
        _ => ControlAnswer.Refused($"this daemon knows no command '{request.Command}'", "use a drcm of the same release", UsageCode),
    };

    private static ControlAnswer NoLeader { get; } = ControlAnswer.Refused(
        "there is no leader: no majority of the voters is connected, so nothing can be changed", "bring nodes or links back, then try again", UnavailableCode);

    private static async Task<ControlAnswer> KeyAsync(IControlHandler handler, ControlRequest request, CancellationToken cancellationToken)
    {
        var (progress, why) = await handler.KeyAsync(request.Command, cancellationToken);
        return progress is not null
            ? new ControlAnswer(Key: progress)
            : ControlAnswer.Refused($"the leader cannot be asked: {why}", "see drcm status, then try again", UnavailableCode);
    }

    private static async Task<ControlAnswer> PreviewAsync(IControlHandler handler, ControlRequest request, CancellationToken cancellationToken) =>
        CmConfigReader.Read(request.File ?? "").Definition is { } definition
            ? new ControlAnswer(Preview: await handler.PreviewAsync(definition, cancellationToken))
            : ControlAnswer.Refused("the request has no usable cm.cfg", "check the file with drcm config check", UsageCode);

    private async Task<ControlAnswer> ForecastAsync(IControlHandler handler, ControlRequest request, CancellationToken cancellationToken)
    {
        var (answer, whyNot) = await handler.ForecastAsync(Actor, request, cancellationToken);
        return answer is null ? ControlAnswer.Refused(whyNot, "see drcm status", RefusedCode) : new ControlAnswer(Forecast: answer);
    }

    private async Task<ControlAnswer?> SendWhyAsync(IControlHandler handler, ControlRequest request, CancellationToken cancellationToken)
    {
        var (answers, whyNot) = await handler.WhyAsync(request.Name ?? "", request.At, cancellationToken);
        return answers.IsEmpty ? ControlAnswer.Refused(whyNot, "", UsageCode) : await SendAllAsync(answers.Select(a => new ControlAnswer(Why: a)), cancellationToken);
    }

    private async Task<ControlAnswer?> SendAllAsync(IEnumerable<ControlAnswer> parts, CancellationToken cancellationToken)
    {
        foreach (var part in parts)
        {
            if (part.Error is not null) return part;
            await SendAsync(part, cancellationToken);
        }
        return null;
    }

    private static PingAnswer Ping(ClusterStatus status)
    {
        var bound = status.Cluster.DeadAfterMs;
        return new PingAnswer(
            status.Cluster.Node,
            bound,
            [
                .. status.Nodes.Where(node => node.IsActive).Select(node => new PingLine(
                    node.Name, node.Address, node.HeardMs, node.Name == status.Cluster.Node || node.HeardMs <= bound) { Paths = node.Paths }),
            ]);
    }

    private async Task<ControlAnswer?> SendReportAsync(IControlHandler handler, ControlRequest request, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var piece in handler.ReportAsync(request.Words ?? [], cancellationToken)) await SendAsync(new ControlAnswer(Text: piece), cancellationToken);
            return null;
        }
        catch (UsageException e)
        {
            return ControlAnswer.Refused(e.Message, "", UsageCode);
        }
        catch (IOException e)
        {
            return ControlAnswer.Refused(e.Message, "", RefusedCode);
        }
    }

    private async Task<ControlAnswer?> SendEventsAsync(IControlHandler handler, ControlRequest request, CancellationToken cancellationToken)
    {
        using var gone = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(gone.Token);
        var left = request.Until - TimeProvider.System.GetUtcNow();
        var isFollowed = request.Follow && left is null or { Ticks: > 0 };
        if (isFollowed && left < TimerMax) over.CancelAfter(left.Value);
        var watch = isFollowed ? EndWhenClientLeavesAsync(gone) : Task.CompletedTask;
        try
        {
            var filter = EventFilter.Of(request);
            var after = request.After;
            if (request.Last is { } last)
            {
                (var newest, after) = await handler.NewestEventsAsync(after, last, filter, gone.Token);
                foreach (var line in newest) await SendAsync(new ControlAnswer(Event: line), gone.Token);
            }
            if (request.Last is not null && !isFollowed) return null;
            await foreach (var line in handler.EventsAsync(after, isFollowed, over.Token))
            {
                if (filter.Accepts(line)) await SendAsync(new ControlAnswer(Event: line), gone.Token);
            }
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested && !gone.IsCancellationRequested)
        {
            // The time that the client asked for is over.
        }
        finally
        {
            await gone.CancelAsync();
            await watch;
        }
        return null;
    }

    /// <summary>Cancels when the client leaves. A client sends nothing after its request, so anything that can be read is the end of the connection.</summary>
    private async Task EndWhenClientLeavesAsync(CancellationTokenSource gone)
    {
        try
        {
            await socket.ReceiveAsync(new byte[1], gone.Token);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return;
        }
        finally
        {
            await gone.CancelAsync();
        }
    }

    private async Task<(ControlRequest? Request, ControlAnswer? Refusal)> ReadAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(options.RequestTimeout);
        var buffer = new byte[BufferBytes];
        var length = 0;
        while (true)
        {
            if (length == ControlProtocol.RequestBytesMax)
            {
                return (null, ControlAnswer.Refused(
                    $"the request is longer than {ControlProtocol.RequestBytesMax} bytes", "send one JSON object on one line", UsageCode));
            }
            if (length == buffer.Length) Array.Resize(ref buffer, Math.Min(length * 2, ControlProtocol.RequestBytesMax));
            var read = await socket.ReceiveAsync(buffer.AsMemory(length), limit.Token);
            var newline = buffer.AsSpan(length, read).IndexOf((byte)'\n');
            length += newline < 0 ? read : newline;
            if (newline >= 0 || read == 0) return Parse(buffer.AsSpan(0, length));
        }
    }

    internal static (ControlRequest? Request, ControlAnswer? Refusal) Parse(ReadOnlySpan<byte> line)
    {
        ControlRequest? request;
        try
        {
            request = JsonSerializer.Deserialize(line, ControlJson.Default.ControlRequest);
        }
        catch (JsonException)
        {
            request = null;
        }
        if (request is null)
        {
            return (null, ControlAnswer.Refused(
                "the request is not a JSON object with protocol and command", "see docs/internals/control-protocol.md", UsageCode));
        }
        if (request.Protocol != ControlProtocol.Version)
        {
            return (null, ControlAnswer.Refused(
                $"the request speaks protocol {request.Protocol}, this daemon {ControlProtocol.Version}",
                $"use the drcm of release {Version}",
                RefusedCode));
        }
        if (request.Last is < 0 or > ControlProtocol.LastEventsMax)
        {
            return (null, ControlAnswer.Refused(
                $"'last' must be from 0 to {ControlProtocol.LastEventsMax}", "ask for fewer events, or for all by leaving it out", UsageCode));
        }
        return (request, null);
    }

    private async Task SendAsync(ControlAnswer answer, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(options.AnswerTimeout);
        ReadOnlyMemory<byte> rest = Encode(answer);
        while (!rest.IsEmpty) rest = rest[await socket.SendAsync(rest, limit.Token)..];
    }
}
