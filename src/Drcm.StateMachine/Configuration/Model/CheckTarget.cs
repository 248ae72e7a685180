using Drcm.StateMachine.Configuration.Model.Ocf;

namespace Drcm.StateMachine.Configuration.Model;

/// <summary>What a check looks at.</summary>
public enum CheckKind
{
    /// <summary>A systemd unit is active.</summary>
    Service,

    /// <summary>A process with this name runs.</summary>
    Process,

    /// <summary>A port accepts connections.</summary>
    Tcp,

    /// <summary>A URL answers with a status below 400.</summary>
    Http,

    /// <summary>A file or directory exists.</summary>
    File,

    /// <summary>A network interface is up and has a carrier.</summary>
    Interface,

    /// <summary>The copy of a replicated database is a replica, and not too far behind.</summary>
    Standby,

    /// <summary>The monitor of an OCF agent finds its resource running.</summary>
    Ocf,

    /// <summary>A program exits with 0.</summary>
    Program,
}

/// <summary>The second column of a row of <c>[CM_CHECKS]</c>: a word and what it is about, or a program with its
/// arguments.</summary>
/// <param name="Of">Name of a unit, process or interface, <c>host:port</c>, URL, path, or the whole command.</param>
public readonly record struct CheckTarget(CheckKind Kind, string Of)
{
    /// <summary>The forms, for people.</summary>
    public const string Forms =
        "service NAME, process NAME, tcp HOST:PORT, http URL, file PATH, interface DEVICE, standby DATABASE SECONDS, "
        + "ocf:CLASS:AGENT, "
        + "or an absolute path with arguments";

    private static readonly ImmutableArray<(string Word, CheckKind Kind)> Words =
    [
        ("service", CheckKind.Service),
        ("process", CheckKind.Process),
        ("tcp", CheckKind.Tcp),
        ("http", CheckKind.Http),
        ("file", CheckKind.File),
        ("interface", CheckKind.Interface),
        ("standby", CheckKind.Standby),
    ];

    /// <summary>The host that is asked over the network; null: none is.</summary>
    public string? Host =>
        Kind switch
        {
            CheckKind.Tcp => Endpoint(Of)?.Host,
            CheckKind.Http => new Uri(Of).IdnHost,
            _ => null,
        };

    /// <summary>The value of the option <c>answers</c>: a URL, <c>host:port</c>, or a port of this host. Null: the
    /// text has another form.</summary>
    public static CheckTarget? OfAnswers(string text)
    {
        if (IsUrl(text))
            return Ascii.IsValid(new Uri(text).Host) && !text.Contains(' ') ? new(CheckKind.Http, text) : null;
        var endpoint = text.Contains(':', StringComparison.Ordinal) ? text : $"localhost:{text}";
        return Uri.CheckHostName(Endpoint(endpoint)?.Host) == UriHostNameType.Unknown
            ? null
            : new(CheckKind.Tcp, endpoint);
    }

    /// <summary>Null: the text has none of the <see cref="Forms"/>.</summary>
    public static CheckTarget? Parse(string text)
    {
        if (text.StartsWith('/'))
            return new(CheckKind.Program, text);
        if (OcfAgent.Of(text) is not null)
            return new(CheckKind.Ocf, text);
        if (IsUrl(text))
            return new(CheckKind.Http, text);
        var blank = text.IndexOf(' ', StringComparison.Ordinal);
        if (blank < 0)
            return null;
        var (word, of) = (text[..blank], text[blank..].Trim());
        foreach (var (known, kind) in Words)
        {
            if (known.Equals(word, StringComparison.OrdinalIgnoreCase))
                return IsFitting(kind, of) ? new(kind, of) : null;
        }
        return null;
    }

    /// <summary>Host and port of <c>host:port</c>; a literal IPv6 address stands in brackets. Null: the text has
    /// another form.</summary>
    public static (string Host, int Port)? Endpoint(string text)
    {
        var colon = text.LastIndexOf(':');
        if (
            colon <= 0
            || !int.TryParse(text[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var port)
        )
            return null;
        var host = text[..colon];
        if (host.StartsWith('[') && host.EndsWith(']'))
            host = host[1..^1];
        else if (host.Contains(':', StringComparison.Ordinal))
            return null;
        return host.Length > 0 && port is > 0 and <= ushort.MaxValue ? (host, port) : null;
    }

    /// <summary>Nickname and greatest delay of <c>standby shop 5</c>. Null: the text has another form.</summary>
    public static (string Database, TimeSpan Delay)? Standby(string text) =>
        text.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [var database, var delay]
        && int.TryParse(delay.TrimEnd('s'), NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
        && seconds > 0
            ? (database, TimeSpan.FromSeconds(seconds))
            : null;

    private static bool IsFitting(CheckKind kind, string of) =>
        kind switch
        {
            CheckKind.Tcp => Endpoint(of) is not null,
            CheckKind.Http => IsUrl(of),
            CheckKind.Standby => Standby(of) is not null,
            CheckKind.File => of.StartsWith('/'),
            _ => of.Length > 0 && !of.Contains(' ', StringComparison.Ordinal),
        };

    private static bool IsUrl(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https" && url.Host.Length > 0;
}
