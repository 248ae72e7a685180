using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace Drcm.Consensus.Engines.DotNext;

/// <summary>Lowers the level of the engine's log messages: <see cref="DotNextLog"/> reports what an operator needs,
/// while the engine repeats every failed request as a warning. Errors of the engine become warnings. All other messages
/// become Debug, and so do errors of connections that end, which is normal when a peer restarts or packets are
/// lost.</summary>
internal sealed class EngineLoggerFactory(ILogger target) : ILoggerFactory, ILogger
{
    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose() { }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => target.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => target.IsEnabled(TurnDown(logLevel));

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    )
    {
        // The engine disposes the connection of a removed member while requests still use it.
        var hasEnded =
            exception
            is IOException { InnerException: SocketException }
                or ObjectDisposedException
                or OperationCanceledException;
        // After a failed flush, each request fails for the reason that the store has logged.
        var level = hasEnded || exception is LogDamagedException ? LogLevel.Debug : TurnDown(logLevel);
        if (target.IsEnabled(level))
            target.Log(level, eventId, state, exception, formatter);
    }

    private static LogLevel TurnDown(LogLevel level) =>
        level switch
        {
            LogLevel.Critical or LogLevel.Error => LogLevel.Warning,
            LogLevel.Warning or LogLevel.Information => LogLevel.Debug,
            LogLevel.None => LogLevel.None,
            _ => LogLevel.Trace,
        };
}
