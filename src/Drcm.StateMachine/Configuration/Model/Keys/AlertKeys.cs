namespace Drcm.StateMachine.Configuration.Model.Keys;

/// <summary>The keys that may follow the channel in a row of <c>[CM_ALERTS]</c>, in the order of the canonical
/// text.</summary>
internal static class AlertKeys
{
    /// <summary>The value of this key is checked against the names in the file.</summary>
    public const string Only = "only";

    private const int NameCharsMax = 64;

    public static ImmutableArray<ConfigKey<AlertRow>> All { get; } =
    [
        Key(
            "name",
            AlertTypes.One("name", IsName, "no name", $"use letters, digits, dots and dashes, at most {NameCharsMax}"),
            "",
            r => r.Name,
            (r, value) => r with { Name = value },
            "Label that events and drcm alerts show instead of the recipient's address.",
            "name=pager"
        ),
        new ConfigKey<AlertRow, ImmutableArray<string>>("to", FeatureLevel.First)
        {
            Type = AlertTypes.Recipients,
            Default = ImmutableArray<string>.Empty,
            ReadFor = (keys, row) =>
                (row.Channel == AlertChannel.Text ? AlertTypes.Gateways : AlertTypes.Recipients).Read(
                    keys,
                    "to",
                    [],
                    false
                ),
            Get = r => r.To,
            Set = (r, value) => r with { To = value },
            Meaning =
                "mail, text: the recipients. A text message goes to the gateway of a mobile carrier, "
                + "as number@gateway.",
            Example = "to=ops@example.com root@example.com",
            Change = KeyChange.AtOnce,
        },
        Key(
            "from",
            AlertTypes.Sender,
            "",
            r => r.From,
            (r, value) => r with { From = value },
            "mail, text: the sender.",
            "from=drcm@example.com",
            "drcm@ and the name of the host"
        ),
        Key(
            "relay",
            AlertTypes.Relay,
            "",
            r => r.Relay,
            (r, value) => r with { Relay = value },
            "mail, text: the SMTP server.",
            "relay=mail.example.com:587",
            "the node's own sendmail or mail"
        ),
        Key(
            "tls",
            AlertTypes.Tls,
            AlertTls.Auto,
            r => r.Tls,
            (r, value) => r with { Tls = value },
            "How the connection to the relay is encrypted. auto: if the relay offers it.",
            "tls=starttls",
            leftOut: "auto"
        ),
        Key(
            "user",
            KeyTypes.Text,
            "",
            r => r.User,
            (r, value) => r with { User = value },
            "Account at the relay. It needs password_file, and tls=starttls or tls=tls.",
            "user=drcm"
        ),
        Key(
            "password_file",
            AlertTypes.Path,
            "",
            r => r.PasswordFile,
            (r, value) => r with { PasswordFile = value },
            "File whose first line is the password for the mail relay.",
            "password_file=/etc/drcm/.auth/mail"
        ),
        Key(
            "url",
            AlertTypes.Url,
            "",
            r => r.Url,
            (r, value) => r with { Url = value },
            "webhook: the URL to which drcm posts each alert as JSON.",
            "url=https://alerts.example.com/drcm"
        ),
        Key(
            "secret_file",
            AlertTypes.Path,
            "",
            r => r.SecretFile,
            (r, value) => r with { SecretFile = value },
            "webhook: file with the shared secret that signs each request.",
            "secret_file=/etc/drcm/.auth/webhook"
        ),
        Key(
            "program",
            AlertTypes.Path,
            "",
            r => r.Program,
            (r, value) => r with { Program = value },
            "exec: the program. It receives the incident in DRCM_ALERT_*, and as JSON on stdin.",
            "program=/etc/drcm/my_cluster_conf/alert.sh"
        ),
        Key(
            "severity",
            AlertTypes.Severity,
            AlertSeverity.Warning,
            r => r.Severity,
            (r, value) => r with { Severity = value },
            "warning: send all incidents. critical: send only critical incidents (docs/alerts.md).",
            "severity=critical",
            leftOut: "warning"
        ),
        Key(
            "events",
            AlertTypes.Words(
                "kinds of incidents",
                IncidentKinds.IsOne,
                "no kind of incident",
                $"the kinds are {string.Join(", ", IncidentKinds.All)}"
            ),
            [],
            r => r.Events,
            (r, value) => r with { Events = value },
            "Only these kinds of incidents.",
            "events=node-down not-running",
            "all"
        ),
        new DescribedKey<AlertRow>(Only, FeatureLevel.First)
        {
            Type = "nodes and resources",
            Default = "all",
            Written = r => r.Only.IsEmpty ? [] : [string.Join(' ', r.Only)],
            Stored = (stored, key, r) => r with { Only = AlertTypes.StoredWords(stored, key) },
            Meaning = "Only incidents of these nodes and resources.",
            Example = "only=cmnode1 ip:web",
            Change = KeyChange.AtOnce,
        },
    ];

    /// <summary>The keys that only some channels have; the first one is required.</summary>
    public static ImmutableArray<string> Own(AlertChannel channel) =>
        channel switch
        {
            AlertChannel.Mail or AlertChannel.Text => ["to", "from", "relay", "tls", "user", "password_file"],
            AlertChannel.Webhook => ["url", "secret_file"],
            AlertChannel.Exec => ["program"],
        };

    /// <summary>True for a key that every channel has.</summary>
    public static bool IsCommon(string key) => key is "name" or "severity" or "events" or Only;

    private static bool IsName(string name) =>
        name.Length <= NameCharsMax && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.');

    private static ConfigKey<AlertRow, T> Key<T>(
        string name,
        KeyType<T> type,
        T otherwise,
        Func<AlertRow, T> get,
        Func<AlertRow, T, AlertRow> set,
        string meaning,
        string example,
        string? absent = null,
        string? leftOut = null
    ) =>
        new(name, FeatureLevel.First)
        {
            Type = type,
            Default = new(_ => otherwise, absent),
            Get = get,
            Set = set,
            Meaning = meaning,
            Example = example,
            Change = KeyChange.AtOnce,
            LeftOut = leftOut,
        };
}
