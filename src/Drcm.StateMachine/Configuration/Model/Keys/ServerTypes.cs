namespace Drcm.StateMachine.Configuration.Model.Keys;

/// <summary>Types that are each used by a single key of <c>[CM_SERVER]</c>.</summary>
internal static class ServerTypes
{
    /// <summary>Longest path of a device. It has to fit into the guard's memory.</summary>
    private const int DeviceLengthMax = 200;

    public static KeyType<bool> CronGuard { get; } =
        KeyTypes.Flag with
        {
            Read = (server, key, otherwise, _) =>
            {
                if (server.Bool(key, otherwise))
                    return true;
                server.Bag.Warn(
                    server.PositionOf(key),
                    "cron_guard is off: cron begins jobs on a node that has lost its lease for as long as the crontab "
                        + "cannot be removed there, and missed runs are not reported",
                    "remove it, unless no shell of a crontab quotes as sh does"
                );
                return false;
            },
        };

    public static KeyType<string> WatchdogDevice { get; } = Text("path of a device", (server, key, otherwise, path) =>
        {
            if (path.Length > DeviceLengthMax || !path.StartsWith('/'))
            {
                server.Bag.Error(
                    server.PositionOf(key),
                    $"watchdog is {Diagnostic.Shown(path)}",
                    $"write the path of the device, for example {otherwise}"
                );
                return otherwise;
            }
            if (server.Has(key) && !TypedValues.IsOneOf(server.Text("self_fence", "off"), "watchdog"))
                server.Bag.Warn(
                    server.PositionOf(key),
                    "watchdog names a device, but self_fence does not use it",
                    "write self_fence = watchdog, or remove it"
                );
            return path;
        });

    public static KeyType<string> FileName { get; } = Text("file name", (server, key, otherwise, text) =>
        {
            var name = text[(text.LastIndexOf('/') + 1)..];
            if (name.Length == text.Length)
                return name;
            if (name.Length == 0)
                name = otherwise;
            server.Bag.Warn(
                server.PositionOf(key),
                "logfile holds a path, which is ignored",
                $"write logfile = {name}; its directory is log_dir"
            );
            return name;
        });

    public static KeyType<string> HttpBind { get; } = Text("IP address", (server, key, otherwise, text) =>
        {
            if (text.Length == 0 || Addresses.TryNormalize(text, out text))
                return text;
            server.Bag.Error(
                server.PositionOf(key),
                "http_bind is not an IP address",
                "write a literal IPv4 or IPv6 address"
            );
            return otherwise;
        });

    public static KeyType<string> OtlpEndpoint { get; } = Text("URL", (server, key, otherwise, text) =>
        {
            if (
                text.Length == 0
                || (Uri.TryCreate(text, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https")
            )
                return text;
            server.Bag.Error(
                server.PositionOf(key),
                $"otlp_endpoint is {Diagnostic.Shown(text)}",
                "write the URL of a collector, for example http://127.0.0.1:4317"
            );
            return otherwise;
        });

    /// <param name="check">Receives the text, and returns the value.</param>
    private static KeyType<string> Text(string name, Func<KeyValues, string, string, string, string> check) =>
        KeyTypes.Text with
        {
            Name = name,
            Read = (server, key, otherwise, _) => check(server, key, otherwise, server.Text(key, otherwise)),
        };
}
