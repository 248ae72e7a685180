using Microsoft.Extensions.Logging;

namespace Drcm.Simulation.Linear;

/// <summary>Writes the log messages of a member, one per line.</summary>
internal sealed class LineLogger(TextWriter target) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    )
    {
        if (IsEnabled(logLevel))
        {
            target.WriteLine($"{logLevel}: {formatter(state, exception)}");
        }
    }
}
