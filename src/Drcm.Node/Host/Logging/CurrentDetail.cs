using Microsoft.Extensions.Logging;

namespace Drcm.Node.Host.Logging;

/// <summary>The current log level, as <see cref="LogDetail"/> defines it. Thread-safe.</summary>
internal sealed class CurrentDetail(int level)
{
    private const int LevelMax = 5;

    private volatile int _level = level;

    public int Level
    {
        get => _level;
        set => _level = Math.Clamp(value, 0, LevelMax);
    }

    public bool Includes(string? category, LogLevel level) =>
        level >= (category == LogDetail.EngineCategory ? LogDetail.LeastOfEngine(_level) : LogDetail.Least(_level));
}
