using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model.Uses;

namespace Drcm.Cli.Configuration;

/// <summary>Uses of file systems that the running cluster assumes because of the nodes, and that no longer count
/// without a row in cm.cfg.</summary>
/// <param name="Kept">Those for which <c>drcm config apply</c> adds a row.</param>
/// <param name="Open">Those that an operator has to decide about.</param>
internal sealed record AssumedRows(
    ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> Kept,
    ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> Open
)
{
    public static AssumedRows Of(ClusterDefinition definition, IHostFacts host, ImmutableArray<UseLine> lines)
    {
        var all = lines.ToImmutableSortedDictionary(
            l => Parse(l.Resource),
            l => l.Filesystems.Select(Parse).ToImmutableArray()
        );
        var kept = all.IsEmpty
            ? all
            : KeptUses.Safe(definition, FenceCheck.Means(definition, null, host).All(f => f.EndsHost), all);
        return new(kept, all.RemoveRange(kept.Keys));
    }

    public IEnumerable<string> Advice()
    {
        if (!Kept.IsEmpty)
            yield return $"If {Words(Kept)} can run without these file systems, delete the rows and apply "
                + "the file again: then they start, stop and move on their own.";
        if (!Open.IsEmpty)
        {
            yield return $"Decide about {Words(Open)}: add a row {Open.First().Key}, "
                + $"with={string.Join(' ', Open.First().Value)} to [CM_OPTIONS] for each that cannot run without these "
                + "file systems, and with=none for the others. "
                + "Until then, everything with the same nodes moves together. A wrong row would let them run twice "
                + "after storage fencing.";
        }
    }

    private static ResourceId Parse(string text) =>
        ResourceId.TryParse(text, out var id)
            ? id
            : throw new ControlException(
                $"the daemon answered with {text}, which is no resource",
                "use drcm and drcmd of the same release",
                ExitCodes.Failed
            );

    private static string Words(ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> uses) =>
        string.Join(", ", uses.Keys);
}
