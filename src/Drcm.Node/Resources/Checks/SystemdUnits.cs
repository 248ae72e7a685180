using Microsoft.Extensions.Logging;
using Tmds.DBus.Protocol;

namespace Drcm.Node.Resources.Checks;

/// <summary>The states of systemd's units, over the system bus. systemd tells each change, so that no process has to
/// ask.</summary>
internal sealed partial class SystemdUnits(ILogger logger) : IDisposable
{
    private const string Systemd = "org.freedesktop.systemd1";
    private const string Properties = "org.freedesktop.DBus.Properties";
    private const string UnitInterface = $"{Systemd}.Unit";
    private const string AllInterfaces = "";

    private readonly SemaphoreSlim _turn = new(1);
    private DBusConnection? _bus;
    private string? _problem;

    /// <summary>Follows a unit until the connection ends.</summary>
    /// <param name="name">With its suffix.</param>
    /// <param name="changed">Receives the properties of the unit that have changed; null: the connection has
    /// ended.</param>
    /// <returns>All present properties of the unit; null: there is no bus, or it does not answer.</returns>
    public async Task<IReadOnlyDictionary<string, VariantValue>?> FollowAsync(
        string name,
        Action<IReadOnlyDictionary<string, VariantValue>?> changed,
        CancellationToken cancellationToken
    )
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            var bus = _bus ??= await ConnectAsync();
            var path = await PathAsync(bus, name);
            _ = await bus.AddMatchAsync(
                new MatchRule
                {
                    Type = MessageType.Signal,
                    Path = path,
                    Interface = Properties,
                    Member = "PropertiesChanged",
                    Arg0 = UnitInterface,
                },
                static (message, _) =>
                {
                    var body = message.GetBodyReader();
                    body.ReadString();
                    return body.ReadDictionaryOfStringToVariantValue();
                },
                (Notification<Dictionary<string, VariantValue>> news) => changed(news.HasValue ? news.Value : null),
                emitOnCapturedContext: false,
                ObserverFlags.EmitOnConnectionClosed
                    | ObserverFlags.EmitOnConnectionFailed
                    | ObserverFlags.EmitOnReaderFailed
            );
            // Asked after the match was added, so that no change is missed.
            return await PropertiesAsync(bus, path);
        }
        catch (DBusExceptionBase e)
        {
            if (e.Message != _problem)
                LogNoBus(_problem = e.Message);
            _bus?.Dispose();
            _bus = null;
            return null;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <returns>The present properties of the unit; null: systemd does not answer in time, so they are
    /// unknown.</returns>
    public async Task<IReadOnlyDictionary<string, VariantValue>?> ReadAsync(
        string name,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return _bus is { } bus
                ? await PropertiesAsync(bus, await PathAsync(bus, name).WaitAsync(cancellationToken))
                    .WaitAsync(cancellationToken)
                : null;
        }
        catch (Exception e) when (e is DBusExceptionBase or ObjectDisposedException or OperationCanceledException)
        {
            return null;
        }
    }

    /// <returns>Null: systemd does not answer in time.</returns>
    public async Task<PartState?> ReadPartAsync(string name, CancellationToken cancellationToken)
    {
        if (_bus is not { } bus)
            return null;
        try
        {
            var path = await PathAsync(bus, name).WaitAsync(cancellationToken);
            var all = await PropertiesAsync(bus, path, AllInterfaces).WaitAsync(cancellationToken);
            var isSkipped = !all["ConditionResult"].GetBool() && all["ConditionTimestampMonotonic"].GetUInt64() > 0;
            var isOneshot = all.TryGetValue("Type", out var type) && type.GetString() == "oneshot";
            return new PartState(all["ActiveState"].GetString(), isSkipped || isOneshot);
        }
        catch (Exception e) when (e is DBusExceptionBase or ObjectDisposedException or OperationCanceledException)
        {
            return null;
        }
    }

    /// <returns>How long systemd waits for a service to stop; null: it does not tell.</returns>
    public static async Task<TimeSpan?> StopLimitAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            using var bus = await ConnectAsync().WaitAsync(cancellationToken);
            var path = await PathAsync(bus, $"{name}.service").WaitAsync(cancellationToken);
            var all = await PropertiesAsync(bus, path, AllInterfaces).WaitAsync(cancellationToken);
            return all.TryGetValue("TimeoutStopUSec", out var limit) && all["LoadState"].GetString() == "loaded"
                ? TimeSpan.FromMicroseconds(Math.Min(limit.GetUInt64(), TimeSpan.FromDays(1).TotalMicroseconds))
                : null;
        }
        catch (DBusExceptionBase)
        {
            return null;
        }
    }

    public void Dispose()
    {
        _bus?.Dispose();
        _turn.Dispose();
    }

    private static async Task<DBusConnection> ConnectAsync()
    {
        var bus = new DBusConnection(DBusAddress.System!);
        try
        {
            await bus.ConnectAsync();
            await bus.CallMethodAsync(Call(bus, "/org/freedesktop/systemd1", $"{Systemd}.Manager", "Subscribe"));
            return bus;
        }
        catch (DBusExceptionBase)
        {
            bus.Dispose();
            throw;
        }
    }

    private static Task<string> PathAsync(DBusConnection bus, string name) =>
        CallAsync(bus, Call(bus, "/org/freedesktop/systemd1", $"{Systemd}.Manager", "LoadUnit", name), static (m, _) =>
            m.GetBodyReader().ReadObjectPathAsString()
        );

    private static Task<Dictionary<string, VariantValue>> PropertiesAsync(
        DBusConnection bus,
        string path,
        string of = UnitInterface
    ) =>
        CallAsync(bus, Call(bus, path, Properties, "GetAll", of), static (m, _) =>
            m.GetBodyReader().ReadDictionaryOfStringToVariantValue()
        );

    private static Task<T> CallAsync<T>(DBusConnection bus, MessageBuffer call, MessageValueReader<T> read) =>
        bus.CallMethodAsync(call, read);

    private static MessageBuffer Call(
        DBusConnection bus,
        string path,
        string @interface,
        string member,
        string? argument = null
    )
    {
        using var writer = bus.GetMessageWriter();
        writer.WriteMethodCallHeader(Systemd, path, @interface, member, argument is null ? null : "s");
        if (argument is not null)
            writer.WriteString(argument);
        return writer.CreateMessage();
    }

    [LoggerMessage(
        2342,
        LogLevel.Warning,
        "systemd does not tell changes of its units, so systemctl is asked in each interval of a check: {Reason}"
    )]
    private partial void LogNoBus(string reason);
}
