namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>A report of very many slots is cut to what a datagram holds. Slots that are not running come first, and the
/// running ones take turns.</summary>
internal sealed class SlotTurns
{
    /// <summary>Leaves room below <see cref="MessageCodec.BytesMax"/> for the head and for the expiries of
    /// <see cref="Limits.NodesMax"/> nodes.</summary>
    private const int BytesMax = 40_000;

    /// <summary>Array header, kind, token, phase, failures and the heads of three texts, at most.</summary>
    private const int HeadBytes = 40;

    private int _turn;

    public ImmutableArray<SlotReport> Next(ImmutableArray<SlotReport> all)
    {
        if (all.Sum(Bytes) <= BytesMax)
            return all;
        var moving = all.Where(s => s.Phase != RunPhase.Started).ToArray();
        var resting = all.Where(s => s.Phase == RunPhase.Started).ToArray();
        var (slots, left) = (ImmutableArray.CreateBuilder<SlotReport>(), BytesMax);
        Fill(moving);
        var taken = Fill(resting);
        _turn += Math.Max(1, Math.Max(taken, slots.Count));
        return slots.ToImmutable();

        int Fill(SlotReport[] from)
        {
            for (var i = 0; i < from.Length; i++)
            {
                var slot = from[(int)(((uint)_turn + (uint)i) % (uint)from.Length)];
                left -= Bytes(slot);
                if (left < 0)
                    return i;
                slots.Add(slot);
            }
            return from.Length;
        }
    }

    /// <summary>Whether a report is so large that slots may be missing from it.</summary>
    public static bool MayBeCut(ImmutableArray<SlotReport> reported) => reported.Sum(Bytes) > BytesMax / 2;

    private static int Bytes(SlotReport slot) =>
        HeadBytes
        + Encoding.UTF8.GetByteCount(slot.Slot.Resource.Nickname)
        + Encoding.UTF8.GetByteCount(slot.Slot.Home.Value)
        + Encoding.UTF8.GetByteCount(slot.Detail)
        + (slot.OutSince is null ? 0 : HeadBytes)
        + (slot.Restart is null ? 0 : HeadBytes)
        + (slot.Degraded is null ? 0 : HeadBytes + Encoding.UTF8.GetByteCount(slot.Degraded))
        + (slot.WaitsFor is { } first ? HeadBytes + Encoding.UTF8.GetByteCount(first.Nickname) : 0)
        + (slot.Halt is { } halt ? HeadBytes + Encoding.UTF8.GetByteCount(halt.Detail) : 0);
}
