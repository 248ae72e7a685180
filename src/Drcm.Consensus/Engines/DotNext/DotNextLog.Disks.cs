using System.Diagnostics;
using Drcm.Consensus.Engines.DotNext.Waiting;

namespace Drcm.Consensus.Engines.DotNext;

/// <content>Keeps members from starting elections that slow disks would only repeat (docs/internals/engine.md, slow
/// disks).</content>
public sealed partial class DotNextLog
{
    /// <summary>A leader or candidate is not replaced before its flush has taken this many times as long as this
    /// member's last one. A flush may have to wait for the one before it.</summary>
    private const int OwnFlushesMax = 2;

    /// <summary>Longest back-off, in election timeouts.</summary>
    private const int BackOffTimeoutsMax = 4;

    private readonly DiskWaits _disks;

    private void Tell(DiskNotice notice)
    {
        var self = Encoding.UTF8.GetBytes(_options.Self);
        foreach (var member in NewestList.Members.Where(m => m.Name != _options.Self))
            _transport.Send(member.Name, (byte)notice, self);
    }

    private void OnFrame(byte kind, ReadOnlyMemory<byte> frame)
    {
        if ((DiskNotice)kind is not (DiskNotice.Flushing or DiskNotice.AwaitingMajority))
            OnBarrierFrame(kind, frame);
        else if (NewestList.Find(Encoding.UTF8.GetString(frame.Span)) is { } sender)
            _disks.Hear((DiskNotice)kind, sender.EndPoint);
    }

    /// <summary>Whether the leader or a candidate is silent only because of disks, and this member could do no
    /// better.</summary>
    /// <param name="timedOutAt">When this member's election timeout ended.</param>
    private bool WaitsForDisks(long timedOutAt) =>
        !_stop.IsCancellationRequested
        && !_engine!.HasJustHeardLeader
        && (
            _disks.IsMajorityAwaited
            || (_disks.IsAnyFlushing && Stopwatch.GetElapsedTime(timedOutAt) < _disks.LastOwn * OwnFlushesMax)
        );

    /// <summary>A random wait from a range that doubles with each term without a leader. Every leader writes an entry,
    /// so these are the terms since the last entry. Without a majority the term does not grow, because the pre-vote
    /// fails.</summary>
    private TimeSpan BackOff()
    {
        var failed = CurrentTerm - Tip.Term;
        if (failed <= 0)
            return TimeSpan.Zero;
        var times = _options.Times;
        var rangeMax = Math.Min((times.Upper * BackOffTimeoutsMax).TotalSeconds, _options.DiskWaitMax.TotalSeconds);
        var range = Math.Min((times.Upper - times.Lower).TotalSeconds * Math.Pow(2, failed), rangeMax);
        return TimeSpan.FromSeconds(
            _options.Witnesses.Contains(_options.Self) ? range : range * Random.Shared.NextDouble()
        );
    }
}
