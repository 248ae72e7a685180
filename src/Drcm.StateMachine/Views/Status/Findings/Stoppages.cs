using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Separates the slots that are down for a reason of their own from those that only wait for them.</summary>
internal sealed class Stoppages
{
    private readonly SortedDictionary<string, string> _heldUp = new(StringComparer.Ordinal);
    private readonly HashSet<string> _down;
    private readonly HashSet<string> _felt;

    /// <summary>The slots of the databases that have no primary.</summary>
    private readonly ILookup<string, string> _databases;

    public Stoppages(ClusterStatus status)
    {
        var down = status.Slots.Where(slot => IsDown(status, slot)).ToList();
        var byResource = down.ToLookup(slot => slot.Resource, StringComparer.Ordinal);
        foreach (var slot in down)
        {
            var root = slot;
            // The configuration has no cycles, but a status from the network could.
            for (var step = 0; step < down.Count && Awaited(root) is { } first; step++)
                root = first;
            if (Awaited(slot) is not null && Awaited(root) is null)
                _heldUp[slot.Slot] = root.Slot;
        }

        Suspect = down.Find(slot => !Waits(slot) && slot.Kind != ResourceKind.Cron.Word())?.Slot;
        _down = [.. down.Select(slot => slot.Slot)];
        // A slot that lacks something on its own node needs no suspect, not even for its other checks.
        var lacking = status
            .Unfit.Where(line => line.IsLocal)
            .SelectMany(line => line.Slots)
            .ToHashSet(StringComparer.Ordinal);
        _felt = [.. status.Unfit.Where(line => !line.Slots.All(lacking.Contains)).Select(line => line.What)];
        _databases = down.Where(slot => status.Databases.Any(d => d.Database == slot.Resource && d.Primary is null))
            .ToLookup(slot => slot.Resource, RootOf, StringComparer.Ordinal);

        string RootOf(SlotLine slot) => _heldUp.GetValueOrDefault(slot.Slot, slot.Slot);

        SlotLine? Awaited(SlotLine slot) =>
            Waits(slot) ? byResource[slot.WaitsFor ?? slot.Lacks!].FirstOrDefault() : null;
    }

    /// <summary>Each slot that only waits, and the slot at the end of what it waits for.</summary>
    public IReadOnlyDictionary<string, string> HeldUp => _heldUp;

    /// <summary>The slot that may explain a check that is bad on all nodes; null: there is none. drcm does not know
    /// what a check depends on.</summary>
    public string? Suspect { get; }

    public bool IsDown(string slot) => _down.Contains(slot);

    /// <summary>The slot that explains what a node cannot serve, or may do so; null: there is none.</summary>
    public string? CauseOf(UnfitLine line) =>
        DatabaseOf(line) ?? (line is { Database: null, Check: { } check } && _felt.Contains(check) ? Suspect : null);

    private string? DatabaseOf(UnfitLine line) => line.Database is { } name ? _databases[name].FirstOrDefault() : null;

    private static bool Waits(SlotLine slot) =>
        slot is { IsFailing: false, Failures.IsEmpty: true }
        && (slot.WaitsFor is not null || slot is { Phase: SlotPhase.Free, Lacks: not null });

    private static bool IsDown(ClusterStatus status, SlotLine slot) =>
        slot is { IsRetired: false, StoppedWith: null, LeftTo: null }
        && (
            slot is { Phase: SlotPhase.Free or SlotPhase.Unknown or SlotPhase.Releasing } or { IsFailing: true }
            || slot.WaitsFor is not null
            || status.Databases.Any(d => d.Database == slot.Resource && (d.WhyNoPrimary ?? d.WhyCommitsWait) != null)
        );
}
