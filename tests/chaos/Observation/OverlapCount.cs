using System.Numerics;

namespace Drcm.Chaos.Observation;

/// <summary>Measures how long one sight was on several hosts, and on none. Each host is one bit.</summary>
internal sealed class OverlapCount
{
    private TimeSpan? _doubleSince;
    private TimeSpan? _noneSince;
    private uint _lastOwner;

    public uint Holders { get; private set; }

    public long Moves { get; private set; }

    public long DoubleSamples { get; private set; }

    /// <summary>Longest time from the first sample with two holders to the first without.</summary>
    public TimeSpan Longest { get; private set; }

    /// <summary>Longest time from the first sample without a holder to the first with one, since
    /// <see cref="BeginStep"/>.</summary>
    public TimeSpan LongestNone { get; private set; }

    public void BeginStep(TimeSpan now)
    {
        LongestNone = TimeSpan.Zero;
        if (_noneSince is not null)
            _noneSince = now;
    }

    /// <returns>True: the holders have changed.</returns>
    public bool Add(TimeSpan now, uint holders)
    {
        var count = BitOperations.PopCount(holders);
        if (count > 1)
            DoubleSamples++;
        if (count > 1)
            _doubleSince ??= now;
        if (_doubleSince is { } start && now - start > Longest)
            Longest = now - start;
        if (count <= 1)
            _doubleSince = null;
        if (count == 0)
            _noneSince ??= now;
        if (_noneSince is { } none && now - none > LongestNone)
            LongestNone = now - none;
        if (count > 0)
            _noneSince = null;
        if (count == 1 && holders != _lastOwner)
        {
            if (_lastOwner != 0)
                Moves++;
            _lastOwner = holders;
        }
        if (holders == Holders)
            return false;
        Holders = holders;
        return true;
    }
}
