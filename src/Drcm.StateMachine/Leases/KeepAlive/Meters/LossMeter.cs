using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.StateMachine.Leases.KeepAlive.Meters;

/// <summary>Measures the loss of packets between this node and another, for each path. Only answers in datagrams
/// count, because TCP hides losses. A late answer is no loss. No rule uses the result.</summary>
/// <remarks>A <i>gap</i> is a row of unanswered keep-alives between two answered ones. A cut or a restart makes one
/// gap, and a dead node or path none. A bad cable makes many.</remarks>
internal sealed class LossMeter
{
    /// <summary>A loss lasts if it has this many gaps, spread over a third of the window, and this share.</summary>
    private const int GapsLeast = 8;

    private const int PercentLeast = 10;

    /// <summary>A gap of more than this part of the window is a cut, and does not count for the share.</summary>
    private const int CutsInWindow = 15;

    /// <summary>One bit for each path.</summary>
    private const int PathsMax = 32;

    /// <summary>Enough for a window of the fastest timing.</summary>
    private const int SentMax = 4096;

    /// <summary>An answer that is later than this ends a backlog. A node that comes back gets old keep-alives over TCP
    /// and answers some of them, which says nothing about the cable.</summary>
    private static readonly TimeSpan Backlog = TimeSpan.FromSeconds(2);

    private readonly List<(long Sequence, TimeSpan At, uint AnsweredOver)> _sent = [];
    private readonly List<(IPAddress? Own, IPAddress? Other)> _paths = [];
    private bool _isLasting;

    /// <summary>Earlier gaps belong to a loss that has ended.</summary>
    private TimeSpan _endedAt = TimeSpan.MinValue;

    public void Send(TimeSpan now, long sequence)
    {
        if (_sent.Count == SentMax)
            _sent.RemoveRange(0, SentMax / 4);
        _sent.Add((sequence, now, 0));
    }

    /// <summary>Call for each copy of an answer, with the addresses of its path if they are known.</summary>
    public void Answer(long sequence, IPAddress? own, IPAddress? other)
    {
        var at = _sent.Count - 1;
        while (at >= 0 && _sent[at].Sequence > sequence)
            at--;
        if (at < 0 || _sent[at].Sequence != sequence)
            return;
        if (_sent[^1].At - _sent[at].At > Backlog)
        {
            _sent.RemoveRange(0, at + 1);
            return;
        }
        var path = 0;
        while (path < _paths.Count && !(Equals(_paths[path].Own, own) && Equals(_paths[path].Other, other)))
            path++;
        if (path == PathsMax)
            return;
        if (path == _paths.Count)
            _paths.Add((own, other));
        _sent[at] = _sent[at] with { AnsweredOver = _sent[at].AnsweredOver | (1u << path) };
    }

    /// <summary>Call about once a second. A lasting loss ends after half a window without a gap.</summary>
    /// <returns>Null: nothing was lost in the window.</returns>
    public LossReport? Judge(TimeSpan now, TimeSpan window, NodeId to)
    {
        var first = _sent.FindIndex(sent => now - sent.At <= window);
        _sent.RemoveRange(0, first < 0 ? _sent.Count : first);
        var (worst, percent, isRecent, isBad) = (0, 0, false, false);
        for (var path = 0; path < _paths.Count; path++)
        {
            var loss = Over(path, window / CutsInWindow);
            if (loss.Percent > percent)
                (worst, percent) = (path, loss.Percent);
            // A stray loss must not prolong a finding whose cause has gone.
            isRecent |= loss.Gaps > 0 && now - loss.Last < window / 2 && loss.Percent >= PercentLeast / 2;
            isBad |= loss is { Gaps: >= GapsLeast, Percent: >= PercentLeast } && loss.Last - loss.First >= window / 3;
        }
        if (_isLasting && !isRecent)
            _endedAt = now;
        _isLasting = isRecent && (_isLasting || isBad);
        return percent == 0 ? null : new LossReport(to, percent, _isLasting, NetworkOf(worst));
    }

    /// <summary>The share in the whole window, and the gaps since the end of the last loss with their times.</summary>
    private (int Percent, int Gaps, TimeSpan First, TimeSpan Last) Over(int path, TimeSpan cut)
    {
        var (answered, lost, gaps, before) = (0, 0, 0, -1);
        TimeSpan first = default,
            last = default;
        for (var i = 0; i < _sent.Count; i++)
        {
            if ((_sent[i].AnsweredOver & (1u << path)) == 0)
                continue;
            answered++;
            if (before >= 0 && i > before + 1)
            {
                var (from, until) = (_sent[before + 1].At, _sent[i - 1].At);
                lost += until - from < cut ? i - before - 1 : 0;
                if (from > _endedAt)
                    (first, last) = (gaps++ == 0 ? from : first, until);
            }
            before = i;
        }
        return (lost == 0 ? 0 : Math.Max(1, 100 * lost / (lost + answered)), gaps, first, last);
    }

    /// <summary>A datagram travels in the network of its destination. A node that listens everywhere knows only its
    /// source.</summary>
    private string NetworkOf(int path)
    {
        var (own, other) = _paths[path];
        var isAny = IPAddress.Any.Equals(own) || IPAddress.IPv6Any.Equals(own);
        return _paths.Count > 1 ? $"{(isAny ? other : own)}" : "";
    }
}
