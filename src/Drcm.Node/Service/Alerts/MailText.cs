using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Views.Alerts;
using MimeKit;

namespace Drcm.Node.Service.Alerts;

/// <summary>A message as a mail.</summary>
internal static class MailText
{
    /// <summary>A mail program may read the whole mail from a pipe of one page. The headers of many recipients need the
    /// rest of that page.</summary>
    private const int LocalBodyBytesMax = 2600;

    private const int RelayBodyBytesMax = 64 * 1024;

    public static MimeMessage Of(
        AlertRow row,
        AlertMessage message,
        AlertText text,
        string hostname,
        DateTimeOffset now
    )
    {
        var host = hostname.Length > 0 ? hostname : "localhost";
        var isShort = row.Channel == AlertChannel.Text;
        var mail = new MimeMessage
        {
            Subject = isShort ? "" : text.Subject(message.Items),
            Date = now,
            // The same for each attempt, so that mailboxes can drop a second copy.
            MessageId = $"{message.Id}@{host}",
            Body = new TextPart("plain")
            {
                Text = isShort
                    ? text.Short(message.Items)
                    : text.Body(
                        message.Items,
                        now,
                        row.Relay.Length == 0 ? LocalBodyBytesMax : RelayBodyBytesMax,
                        message.Effects
                    ),
                ContentTransferEncoding = ContentEncoding.EightBit,
            },
        };
        mail.From.Add(new MailboxAddress("", row.From.Length > 0 ? row.From : $"drcm@{host}"));
        foreach (var recipient in row.To)
            mail.To.Add(new MailboxAddress("", recipient));
        // Prevents automatic replies such as holiday notices, and lets mail programs show the end of an incident in the
        // thread of its beginning.
        mail.Headers.Add("Auto-Submitted", "auto-generated");
        if (message.Items is [var only])
            mail.Headers.Add("References", $"<{Safe(only.Key)}.{only.Since.ToUnixTimeSeconds()}@drcm>");
        return mail;
    }

    private static string Safe(string key) =>
        string.Concat(key.Select(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' ? c : '_'));
}
