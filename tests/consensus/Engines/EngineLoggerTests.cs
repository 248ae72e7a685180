using System.Net.Sockets;
using Drcm.Consensus.Engines.DotNext;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Drcm.Consensus.Tests.Engines;

/// <summary>Tests which log lines of the engine reach the operator.</summary>
public sealed class EngineLoggerTests : ILogger
{
    private readonly List<(LogLevel Level, string Text)> _lines = [];

    [Fact]
    public void Error_AConnectionEnded_IsForDebuggingAlone()
    {
        var logger = new EngineLoggerFactory(this);
        logger.LogError(new IOException("reset", new SocketException((int)SocketError.ConnectionReset)), "lost");
        logger.LogError(new ObjectDisposedException("client"), "lost");
        logger.LogError(new OperationCanceledException(), "lost");
        logger.LogError(new IOException("no space left on device"), "broken");
        Assert.Equal([.. Enumerable.Repeat((LogLevel.Debug, "lost"), 3), (LogLevel.Warning, "broken")], _lines);
    }

    [Fact]
    public void Error_AfterAFailedFlush_IsForDebuggingAlone()
    {
        new EngineLoggerFactory(this).LogError(new LogDamagedException("a flush failed"), "refused");
        Assert.Equal([(LogLevel.Debug, "refused")], _lines);
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    ) => _lines.Add((logLevel, formatter(state, exception)));
}
