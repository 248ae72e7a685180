using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;

namespace Drcm.Node.Service.Alerts;

/// <summary>Makes one attempt to send a message to a row, with a time limit. Does not throw for errors of the
/// receiver.</summary>
internal sealed class AlertSender(NodeId self, string hostname, ScriptRunner runner, TimeProvider wallClock)
{
    /// <summary>Time limit for a webhook or a program.</summary>
    public static readonly TimeSpan TimeoutDefault = TimeSpan.FromSeconds(30);

    /// <summary>Default <see cref="TimeoutDefault"/>.</summary>
    public TimeSpan Timeout { get; init; } = TimeoutDefault;

    /// <summary>Time limit for one attempt to send a mail. A relay has minutes for each reply
    /// (<see cref="RelayChannel"/>).</summary>
    public static readonly TimeSpan RelayTimeout = TimeSpan.FromMinutes(30);

    /// <summary>Programs that send the mail of rows without a relay. The first that exists is used.</summary>
    public ImmutableArray<string> MailPrograms { get; init; } = AlertRow.MailPrograms;

    /// <summary>Returns the present name of the cluster, or null.</summary>
    public Func<string?> ClusterName { get; init; } = () => null;

    /// <summary>Returns the present state of the cluster.</summary>
    public Func<ClusterState> State { get; init; } = () => ClusterState.Empty;

    private readonly WebhookChannel _webhook = new(self, wallClock);

    public async Task<AlertResult> SendAsync(AlertRow row, AlertMessage message, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var longest = row.Channel is AlertChannel.Mail or AlertChannel.Text ? RelayTimeout : Timeout;
        timeout.CancelAfter(longest);
        var text = new AlertText(self, wallClock.LocalTimeZone.GetUtcOffset(wallClock.GetUtcNow()))
        {
            Cluster = ClusterName(),
            State = State(),
        };
        try
        {
            return row.Channel switch
            {
                AlertChannel.Webhook => await _webhook.SendAsync(row, message, text, timeout.Token),
                AlertChannel.Exec => await new ProgramChannel(self, runner, wallClock).RunAsync(
                    row,
                    message,
                    text,
                    timeout.Token
                ),
                AlertChannel.Mail or AlertChannel.Text when row.Relay.Length == 0 => await new ProgramChannel(
                    self,
                    runner,
                    wallClock
                ).MailAsync(row, MailPrograms, Mail(row, message, text), timeout.Token),
                AlertChannel.Mail or AlertChannel.Text => await new RelayChannel(row, hostname).SendAsync(
                    Mail(row, message, text),
                    message.Progress,
                    timeout.Token
                ),
            };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return AlertResult.Failed($"no answer within {longest.TotalSeconds:0} s");
        }
    }

    private MimeKit.MimeMessage Mail(AlertRow row, AlertMessage message, AlertText text) =>
        MailText.Of(row, message, text, hostname, wallClock.GetUtcNow());
}
