using Microsoft.Extensions.Logging;

namespace Drcm.Node.Host.Logging;

/// <summary>Writes the daemon's log to <c>log_dir</c>. Each line has the UTC time, the level and the text. The host's
/// filters select the lines.</summary>
internal sealed class FileLoggerProvider(RotatingFile file, LogWriter writer, TimeProvider time) : ILoggerProvider
{
    public ILogger CreateLogger(string categoryName) => new FileLogger(file.Append, writer, time);

    public void Dispose() => file.Dispose();

    private sealed class FileLogger(Action<string> append, LogWriter writer, TimeProvider time) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        )
        {
            if (!IsEnabled(logLevel))
                return;
            var stamp = time.GetUtcNow().ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
            var cause = exception is null ? "" : $": {exception}";
            writer.Write(append, $"{stamp} {Word(logLevel)} {formatter(state, exception)}{cause}\n");
        }

        private static string Word(LogLevel level) =>
            level switch
            {
                LogLevel.Trace => "trace",
                LogLevel.Debug => "debug",
                LogLevel.Information => "info ",
                LogLevel.Warning => "warn ",
                LogLevel.Error => "error",
                LogLevel.Critical => "fatal",
                LogLevel.None => "none ",
            };
    }
}
