using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Findings about exclusive file systems that are mounted without drcm.</summary>
internal static class MountFindings
{
    public static IEnumerable<Finding> Of(ClusterStatus status)
    {
        foreach (var mount in status.Mounts)
        {
            var owner = status
                .Slots.FirstOrDefault(s => IsOf(mount, s) && s.Owner is not null && !IsOccupied(status, s))
                ?.Owner;
            var place = mount.Point.Length > 0 ? $"on {mount.Point}" : "with others";
            ImmutableArray<string> subjects = [mount.Node, .. FindingWords.Slots(status, s => IsOf(mount, s))];
            var has = $"{mount.Node} has {mount.Filesystem} mounted {place}";
            var disk = ReplicaStatus.All.Select(k => k.Under(status, mount)).FirstOrDefault(under => under is not null);
            var release = disk is null ? Remedy(mount) : $"{Remedy(mount)} && {disk.Demotion}";
            yield return owner switch
            {
                null => Unknown(
                    $"{mount.Filesystem} is mounted on {mount.Node}, not by drcm",
                    $"{has}, not by drcm, so no other node mounts it",
                    release
                ),
                _ when owner == mount.Node => new(
                    HealthLevel.Good,
                    "foreign",
                    subjects,
                    $"{has} as well, not by drcm",
                    $"before it can move to another node, {Remedy(mount)}"
                ),
                _ when disk?.Primaries.Contains(owner, StringComparer.Ordinal) == false => Unknown(
                    $"{mount.Node} is primary of {disk.Name} without drcm",
                    $"{mount.Node} is primary of {disk.Name} without drcm, and has {mount.Filesystem} mounted "
                        + $"{place}, so {owner} cannot mount it",
                    $"stop what uses it there, then run {release}"
                ),
                _ => Unknown(
                    $"{mount.Filesystem} is mounted twice, on {owner} and {mount.Node}",
                    $"{mount.Filesystem} is mounted twice, which destroys it: {owner} has it by drcm, "
                        + $"{mount.Node} {place} without",
                    $"{Remedy(mount)} at once, then check the file system"
                ),
            };

            Finding Unknown(string title, string sentence, string remedy)
            {
                var finding = new Finding(HealthLevel.Critical, "unknown", subjects, sentence, remedy);
                return finding with
                {
                    Incidents = status
                        .Slots.Where(s => IsOf(mount, s) && !s.IsRetired)
                        .Select(s => new Incident(IncidentKind.Unknown, s.Slot, null, title, finding.Text)),
                };
            }
        }
    }

    /// <summary>True if the slot waits because of such a mount. Then the sentence about the mount is enough.</summary>
    public static bool IsOccupied(ClusterStatus status, SlotLine slot) =>
        slot.Phase is SlotPhase.Unknown or SlotPhase.Free
        && status.Mounts.Any(m => IsOf(m, slot) && (slot.Owner is null || slot.Owner == m.Node));

    private static bool IsOf(MountLine mount, SlotLine slot) =>
        slot.Slot.StartsWith($"{mount.Filesystem}@", StringComparison.Ordinal);

    private static string Remedy(MountLine mount) => Outsider.Mount(new NodeId(mount.Node), mount.Point).Remedy;
}
