using System.Diagnostics;

namespace Drcm.Consensus.Transport;

/// <summary>Keeps a node away from others that accept connections, but have no time to answer. A hundred nodes
/// that begin a new handshake after each timeout would keep the voters from ever electing a leader.
/// Thread-safe.</summary>
internal sealed class Restraint
{
    /// <summary>A port that refuses, and a host that is gone, fail sooner and cost the voter nothing.</summary>
    private static readonly TimeSpan Slow = TimeSpan.FromSeconds(0.9);

    /// <summary>The longest pause is two to the power of this, in seconds.</summary>
    private const int DoublingsMax = 4;

    private readonly Lock _sync = new();
    private int _slowInRow;
    private (long Since, TimeSpan Length) _pause;

    /// <summary>Time until the next question may be sent.</summary>
    public TimeSpan Left
    {
        get
        {
            lock (_sync)
            {
                var left = _pause.Length - Stopwatch.GetElapsedTime(_pause.Since);
                return left > TimeSpan.Zero ? left : TimeSpan.Zero;
            }
        }
    }

    public void Answered()
    {
        lock (_sync)
            (_slowInRow, _pause) = (0, default);
    }

    /// <summary>The first slow failure causes no pause: that voter may be frozen, and the next one well.</summary>
    public void Failed(TimeSpan after)
    {
        if (after < Slow)
            return;
        lock (_sync)
        {
            if (++_slowInRow == 1)
                return;
            var longest = TimeSpan.FromSeconds(1 << Math.Min(_slowInRow, DoublingsMax));
            _pause = (Stopwatch.GetTimestamp(), longest * Random.Shared.NextDouble());
        }
    }
}
