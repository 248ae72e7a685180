using System.Text.Json;
using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Protocol;
using MimeKit;

namespace Drcm.Node.Service.Alerts;

/// <summary>Runs alert programs on this node: that of an exec row, and the mail program of rows without a relay. They
/// run as scripts do: with an argument vector, in a process group of their own, and killed at their time
/// limit.</summary>
internal sealed class ProgramChannel(NodeId self, ScriptRunner runner, TimeProvider wallClock)
{
    /// <summary>Time limit for the program of an exec row.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <summary>Runs the program of an exec row, with the worst incident in <c>DRCM_ALERT_*</c> and the incidents as
    /// JSON on stdin.</summary>
    public async Task<AlertResult> RunAsync(
        AlertRow row,
        AlertMessage message,
        AlertText text,
        CancellationToken cancellationToken
    )
    {
        var first = message.Items[0];
        var call = Call([row.Program], first.Why, Json(message, text)) with
        {
            Environment =
            [
                $"DRCM_ALERT_ID={message.Id}",
                $"DRCM_ALERT_KEY={first.Key}",
                $"DRCM_ALERT_KIND={first.Kind.Word()}",
                $"DRCM_ALERT_SUBJECT={first.Subject}",
                $"DRCM_ALERT_STEP={first.Step.ToString().ToLowerInvariant()}",
                $"DRCM_ALERT_SEVERITY={first.Severity.ToString().ToLowerInvariant()}",
                $"DRCM_ALERT_SINCE="
                    + $"{first.Since.ToUniversalTime().ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture)}",
                $"DRCM_ALERT_WHAT={first.What}",
                $"DRCM_ALERT_COUNT={message.Items.Length.ToString(CultureInfo.InvariantCulture)}",
                $"DRCM_ALERT_TEXT={text.Short(message.Items)}",
                .. text.Cluster is null ? Array.Empty<string>() : [$"DRCM_ALERT_CLUSTER={text.Cluster}"],
            ],
        };
        var done = await runner.RunAsync(call, cancellationToken);
        return done.Succeeded ? new AlertResult(true, done.Summary) : AlertResult.Failed(done.Summary);
    }

    /// <param name="programs">The first that exists is used.</param>
    public async Task<AlertResult> MailAsync(
        AlertRow row,
        ImmutableArray<string> programs,
        MimeMessage mail,
        CancellationToken cancellationToken
    )
    {
        if (programs.FirstOrDefault(File.Exists) is not { } program)
            return AlertResult.Failed(
                $"{self} has no mail program ({string.Join(", ", programs)}): install one, or name a relay in the row"
            );
        // No "--" before the recipients, because s-nail ends their list there. No recipient starts with a dash; the
        // reader of cm.cfg refuses that.
        var isSendmail = program.EndsWith("/sendmail", StringComparison.Ordinal);
        var subject = mail.Subject is { Length: > 0 } given ? given : "drcm";
        ImmutableArray<string> words = isSendmail
            ? [program, "-oi", .. row.From.Length > 0 ? ["-f", row.From] : Array.Empty<string>(), .. row.To]
            : [program, "-s", subject, .. row.From.Length > 0 ? ["-r", row.From] : Array.Empty<string>(), .. row.To];
        var done = await runner.RunAsync(
            // Some of these programs (msmtp) do not queue the mail, but wait for the relay themselves.
            Call(words, subject, isSendmail ? Whole(mail) : mail.TextBody ?? "") with
            {
                Timeout = AlertSender.RelayTimeout,
            },
            cancellationToken
        );
        return done.Succeeded
            ? new AlertResult(true, $"{program} accepted it for {string.Join(", ", row.To)}")
            : AlertResult.Failed($"{program}: {done.Summary}");
    }

    private ScriptCall Call(ImmutableArray<string> words, string reason, string input) =>
        new()
        {
            Resource = default,
            Action = ScriptAction.Start,
            Context = new ScriptContext(self, LogIndex.None, reason),
            Words = words,
            Timeout = Timeout,
            Input = input,
        };

    /// <summary>JSON with as many incidents as fit into one page of a pipe.</summary>
    private string Json(AlertMessage message, AlertText text)
    {
        for (var most = Math.Min(message.Items.Length, AlertPayload.IncidentsMax); ; most--)
        {
            var json =
                JsonSerializer.Serialize(
                    AlertPayload.Of(message.Id, self, wallClock.GetUtcNow(), text, message.Items, most),
                    ControlJson.Default.AlertPayload
                ) + "\n";
            if (most == 0 || Encoding.UTF8.GetByteCount(json) <= InputPipe.BytesMax)
                return json;
        }
    }

    private static string Whole(MimeMessage mail)
    {
        using var stream = new MemoryStream();
        var format = FormatOptions.Default.Clone();
        format.NewLineFormat = NewLineFormat.Unix;
        mail.WriteTo(format, stream);
        return Encoding.UTF8.GetString(stream.ToArray());
    }
}
