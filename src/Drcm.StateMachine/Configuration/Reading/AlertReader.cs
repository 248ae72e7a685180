using Drcm.StateMachine.Configuration.Model.Keys;

namespace Drcm.StateMachine.Configuration.Reading;

/// <summary><c>[CM_ALERTS]</c>: rows <c>mail|text|webhook|exec, key=value, …</c>. A row with an error is left out,
/// because the cluster can run without it.</summary>
/// <param name="names">Nodes and resources, in every form in which <c>only</c> may name them.</param>
internal sealed class AlertReader(ImmutableSortedSet<string> names, DiagnosticBag bag)
{
    private static readonly string[] Channels = ["mail", "text", "webhook", "exec"];

    private readonly KeyType<ImmutableArray<string>> _only = AlertTypes.Words(
        "",
        names.Contains,
        "neither a node nor a resource",
        "name nodes, kind:nickname or nicknames, separated by blanks"
    );

    private readonly List<(AlertRow Row, SourcePosition At)> _rows = [];

    public ImmutableArray<AlertRow> Rows => [.. _rows.Select(r => r.Row)];

    public IEnumerable<KeyValuePair<string, SourcePosition>> Positions =>
        _rows.Select(r => KeyValuePair.Create($"alert:{r.Row.Label}", r.At));

    public void Add(CmLine line)
    {
        var values = line.Values();
        var word = values.IsEmpty ? "" : values[0].Text;
        if (Array.IndexOf(Channels, word) is var channel && channel < 0)
        {
            var near = Nearest.To(word, Channels);
            bag.Error(
                line.At,
                $"an alerts row begins with {Diagnostic.Shown(word)}",
                near is null ? $"begin it with {string.Join(", ", Channels)}" : $"did you mean {near}?"
            );
            return;
        }
        var keys = new KeyValues(KeyTable.Alerts, values[0], bag);
        foreach (var value in values.Skip(1))
            keys.AddPiece(value, "several values of one key with blanks between them, as in to=root ops@example.com");
        if (Row((AlertChannel)channel, keys) is not { } row)
            return;
        Take(row, values[0].At);
        // The other keys refuse quotes.
        foreach (var key in (string[])["to", "from", "user"])
        {
            if (keys.Find(key) is { } value)
                QuotedValue.ReportSingleQuotes(key, value, bag);
        }
    }

    private void Take(AlertRow row, SourcePosition at)
    {
        if (_rows.FirstOrDefault(r => r.Row.Label == row.Label) is { Row: not null } first)
            bag.Error(
                at,
                $"{row.Label} has the row on line {first.At.Line} already",
                "join the two, or give one a name (name=); this one is left out"
            );
        else if (_rows.Count >= AlertRow.RowsMax)
            bag.Error(
                at,
                $"more than {AlertRow.RowsMax} alerts rows",
                "name several recipients in one row, separated by blanks; this one is left out"
            );
        else
            _rows.Add((row, at));
    }

    private AlertRow? Row(AlertChannel channel, KeyValues keys)
    {
        var (word, own) = (AlertRow.Word(channel), AlertKeys.Own(channel));
        foreach (var (key, at) in keys.Positions)
        {
            if (!own.Contains(key) && !AlertKeys.IsCommon(key))
                bag.Warn(
                    at,
                    $"{key} means nothing in a row of {word}",
                    $"its keys are {string.Join(", ", own)}, name, severity, events and only"
                );
        }
        if (keys.Find(own[0]) is null)
            keys.RefuseRow(own[0], $"a row of {word} without {own[0]}", $"write {word}, {own[0]}=…");
        var row = AlertKeys
            .All.RemoveAll(k => !own.Contains(k.Name) && !AlertKeys.IsCommon(k.Name))
            .Read(
                keys,
                new AlertRow { Channel = channel, Only = _only.Read(keys, AlertKeys.Only, [], isFatal: false) }
            );
        if (row.Relay.Length == 0 && (row.User.Length > 0 || row.Tls != AlertTls.Auto))
            bag.Warn(
                keys.At,
                "user and tls are for a relay, and there is none",
                "name it with relay=, or leave them out"
            );
        if (row.User.Length > 0 != row.PasswordFile.Length > 0)
            keys.RefuseRow("user", "user and password_file belong together", "give both or neither");
        if (row.User.Length > 0 && row.Tls is AlertTls.Auto or AlertTls.None)
            keys.RefuseRow(
                "user",
                "user without tls would show the password to the network",
                "write tls=starttls or tls=tls"
            );
        if (channel == AlertChannel.Webhook && row.SecretFile.Length == 0 && !keys.IsRowRefused)
            bag.Warn(
                keys.At,
                "the webhook is not signed: anybody who knows its address can imitate the cluster",
                "write secret_file=/etc/drcm/.auth/webhook, a file with a secret that the receiver has as well"
            );
        return keys.IsRowRefused ? null : row;
    }
}
