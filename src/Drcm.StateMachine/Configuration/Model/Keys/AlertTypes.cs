namespace Drcm.StateMachine.Configuration.Model.Keys;

/// <summary>Types of the keys of <c>[CM_ALERTS]</c>. A row with a bad value is refused.</summary>
internal static class AlertTypes
{
    private const int AddressCharsMax = 254;
    private const int PathCharsMax = 400;

    public static KeyType<ImmutableArray<string>> Recipients { get; } =
        Words(
            "addresses",
            text => IsAddress(text, needsHost: false),
            "no address",
            "write name@host, or the name of a local account"
        );

    public static KeyType<ImmutableArray<string>> Gateways { get; } =
        Words("addresses", text => IsAddress(text, needsHost: true), "no address", "write number@gateway");

    public static KeyType<string> Sender { get; } =
        One("address", text => IsAddress(text, needsHost: false), "no address", "write name@host");

    public static KeyType<string> Relay { get; } =
        One(
            "host or host:port",
            IsRelay,
            "neither host nor host:port",
            "write mail.example.com or mail.example.com:587"
        );

    public static KeyType<string> Url { get; } =
        One(
            "URL",
            IsUrl,
            "no address of HTTP",
            "begin it with https:// (or http://), and leave out user and password",
            isSecret: true
        );

    public static KeyType<string> Path { get; } =
        One(
            "absolute path",
            text => text.StartsWith('/') && text.Length <= PathCharsMax,
            "no absolute path",
            "begin it with /"
        );

    public static KeyType<AlertTls> Tls { get; } =
        Word(
            "write auto, starttls, tls or none",
            ("auto", AlertTls.Auto),
            ("starttls", AlertTls.StartTls),
            ("tls", AlertTls.Tls),
            ("none", AlertTls.None)
        );

    public static KeyType<AlertSeverity> Severity { get; } =
        Word(
            "write warning (the default) or critical",
            ("warning", AlertSeverity.Warning),
            ("critical", AlertSeverity.Critical)
        );

    public static KeyType<string> One(
        string name,
        Func<string, bool> isOne,
        string what,
        string remedy,
        bool isSecret = false
    ) =>
        KeyTypes.Text with
        {
            Name = name,
            Read = (keys, key, otherwise, _) =>
            {
                var text = keys.Text(key, otherwise);
                if (text.Length > 0 && !isOne(text))
                    keys.RefuseRow(
                        key,
                        isSecret ? $"{key} is {what}" : $"{key} {Diagnostic.Shown(text)} is {what}",
                        remedy
                    );
                return text;
            },
        };

    /// <summary>Several values, separated by blanks.</summary>
    public static KeyType<ImmutableArray<string>> Words(
        string name,
        Func<string, bool> isOne,
        string what,
        string remedy
    ) =>
        new(
            name,
            $"at most {AlertRow.NamesMax}",
            (keys, key, _, _) =>
            {
                var words = keys.Text(key, "")
                    .Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
                if (words.Length > AlertRow.NamesMax)
                    keys.RefuseRow(key, $"{key} names more than {AlertRow.NamesMax}", "shorten it");
                else if (Array.Find(words, w => !isOne(w)) is { } bad)
                    keys.RefuseRow(key, $"{key} names {Diagnostic.Shown(bad)}, which is {what}", remedy);
                return [.. words];
            },
            words => string.Join(' ', words),
            StoredWords
        );

    public static ImmutableArray<string> StoredWords(StoredPairs stored, string key) =>
        [.. (stored.Optional(key) ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries)];

    private static KeyType<T> Word<T>(string remedy, params (string Word, T Value)[] words) =>
        KeyTypes.Word(words) with
        {
            Read = (keys, key, otherwise, _) =>
            {
                var text = keys.Text(key, "");
                var known = Array.FindIndex(words, w => TypedValues.IsOneOf(text, w.Word));
                if (known < 0 && text.Length > 0)
                    keys.RefuseRow(key, $"{key} {Diagnostic.Shown(text)} is unknown", remedy);
                return known < 0 ? otherwise : words[known].Value;
            },
        };

    private static bool IsAddress(string text, bool needsHost)
    {
        var at = text.IndexOf('@', StringComparison.Ordinal);
        return text.Length <= AddressCharsMax
            && text.All(c => c is > ' ' and < (char)127 and not ('<' or '>' or '"' or ';'))
            && !text.StartsWith('-')
            && (at < 0 ? !needsHost : at > 0 && at < text.Length - 1 && at == text.LastIndexOf('@'));
    }

    private static bool IsRelay(string text)
    {
        if (text.StartsWith('['))
            return text.IndexOf(']', StringComparison.Ordinal) is > 2 and var end
                && (end == text.Length - 1 || (text[end + 1] == ':' && IsPort(text[(end + 2)..])));
        var colon = text.IndexOf(':', StringComparison.Ordinal);
        var host = colon < 0 ? text : text[..colon];
        return host.Length > 0
            && host.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_')
            && (colon < 0 || IsPort(text[(colon + 1)..]));
    }

    private static bool IsPort(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port is > 0 and < 65536;

    private static bool IsUrl(string text) =>
        text.Length <= PathCharsMax
        && Uri.TryCreate(text, UriKind.Absolute, out var url)
        && url.Scheme is "http" or "https"
        && url.Host.Length > 0
        && url.UserInfo.Length == 0;
}
