using Drcm.StateMachine.Configuration.Model.Keys;

namespace Drcm.StateMachine.Configuration.Model;

/// <summary>How a row of <c>[CM_ALERTS]</c> sends alerts.</summary>
public enum AlertChannel
{
    /// <summary>By an SMTP relay, or by the mail program of the node.</summary>
    Mail,

    /// <summary>A mail of one line, for a gateway that turns it into a text message.</summary>
    Text,

    /// <summary>JSON by HTTP POST, signed.</summary>
    Webhook,

    /// <summary>A program on the node. It receives the incident in its environment, and as JSON on stdin.</summary>
    Exec,
}

public enum AlertSeverity
{
    /// <summary>All resources run, but the cluster cannot tolerate as many failures as it should.</summary>
    Warning,

    /// <summary>A resource does not run or cannot move, so an operator has to act now.</summary>
    Critical,
}

/// <summary>Encryption of the connection to a relay.</summary>
public enum AlertTls
{
    /// <summary>Encrypted if the relay offers it. The certificate is not checked, since plain text would be accepted as
    /// well.</summary>
    Auto,

    /// <summary>STARTTLS with a valid certificate; otherwise nothing is sent.</summary>
    StartTls,

    /// <summary>TLS from the first byte (port 465), with a valid certificate.</summary>
    Tls,

    None,
}

/// <summary>One row of <c>[CM_ALERTS]</c>: recipients, channel and filters.</summary>
public sealed record AlertRow
{
    /// <summary>Highest number of rows in one file. The limit exists because the log has one entry per row for each
    /// incident.</summary>
    public const int RowsMax = 16;

    /// <summary>Highest number of recipients in one row, and of names in one of its lists.</summary>
    public const int NamesMax = 32;

    /// <summary>Programs that can send the mail of rows without a relay. The first one that exists is used.</summary>
    public static ImmutableArray<string> MailPrograms { get; } =
    ["/usr/sbin/sendmail", "/usr/lib/sendmail", "/usr/bin/mail", "/usr/bin/mailx"];

    public required AlertChannel Channel { get; init; }

    /// <summary><c>name</c>: the name of the row. If it is empty, the target is the name.</summary>
    public string Name { get; init; } = "";

    /// <summary>Mail addresses of the recipients.</summary>
    public ImmutableArray<string> To { get; init; } = [];

    /// <summary>Sender of a mail; if empty, <c>drcm@</c> and the name of the host.</summary>
    public string From { get; init; } = "";

    /// <summary><c>host</c> or <c>host:port</c>; if empty, the mail program of the node is used.</summary>
    public string Relay { get; init; } = "";

    public AlertTls Tls { get; init; }

    /// <summary>Login name for the relay; empty if the relay accepts mail without a login.</summary>
    public string User { get; init; } = "";

    /// <summary>File whose first line is the password.</summary>
    public string PasswordFile { get; init; } = "";

    public string Url { get; init; } = "";

    /// <summary>File with the key of the signature: its bytes without line breaks at the end. Empty if the alerts are
    /// not signed.</summary>
    public string SecretFile { get; init; } = "";

    public string Program { get; init; } = "";

    /// <summary>The lowest severity that is sent.</summary>
    public AlertSeverity Severity { get; init; }

    /// <summary>Words for the kinds of incidents that are sent; empty for all.</summary>
    public ImmutableArray<string> Events { get; init; } = [];

    /// <summary>Nodes and resources whose incidents are sent; empty for all.</summary>
    public ImmutableArray<string> Only { get; init; } = [];

    /// <summary>Name of the row in events and in <c>drcm alerts</c>, for example <c>mail:ops@example.com</c> or
    /// <c>webhook:alerts.example.com</c>. No two rows have the same label. The label of a webhook contains only the
    /// host, because the rest of its URL may be a secret.</summary>
    public string Label => $"{Word(Channel)}:{(Name.Length > 0 ? Name : Target)}";

    /// <summary>The row as in cm.cfg, with every key that is not at its default.</summary>
    public string Text => QuotedValue.Join(Values);

    internal IEnumerable<string> Values => AlertKeys.All.Pieces(this).Prepend(Word(Channel));

    /// <summary>The row for people, without the path of a webhook.</summary>
    public string Shown =>
        (Url.Length == 0 ? this : this with { Url = $"{new Uri(Url).GetLeftPart(UriPartial.Authority)}/***" }).Text;

    public bool Equals(AlertRow? other) => other is not null && Text == other.Text;

    public override int GetHashCode() => StringComparer.Ordinal.GetHashCode(Text);

    internal static string Word(AlertChannel channel) => channel.ToString().ToLowerInvariant();

    private string Target =>
        Channel switch
        {
            AlertChannel.Mail or AlertChannel.Text => To.IsEmpty ? "" : To[0],
            AlertChannel.Webhook => Url.Length == 0 ? "" : new Uri(Url).Authority,
            AlertChannel.Exec => Program,
        };
}
