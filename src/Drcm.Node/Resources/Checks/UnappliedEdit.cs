using Drcm.Node.Spool.Identity;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.Node.Resources.Checks;

/// <summary>Describes how this node's cm.cfg differs from the configuration in force, for the status of all
/// nodes.</summary>
internal static class UnappliedEdit
{
    /// <summary>The same for the seed of a container, which drcm never applies by itself.</summary>
    public static ImmutableArray<UnfitReport> OfSeed(ClusterState state, string seedFile) =>
        File.Exists(seedFile) ? Of(state, seedFile, unwritten: null, HostFaultKind.Seed) : [];

    /// <param name="unwritten">Why the file could not be written; null: it could.</param>
    public static ImmutableArray<UnfitReport> Of(
        ClusterState state,
        string configFile,
        string? unwritten,
        HostFaultKind kind = HostFaultKind.Edit
    )
    {
        if (state.Definition is not { } inForce)
            return [];
        var file = OwnFile.Of(OwnFile.Text(configFile));
        var own = file.Definition;
        if (own is not null && CanonicalText.AreOfSameFile(state.DefinitionText, CanonicalText.Render(own)))
            return [];
        if (unwritten is not null)
            return [new UnfitReport(new HostFault(HostFaultKind.Unwritten).ToString(), unwritten)];
        if (!StoredRanking.IsIn(state.DefinitionText))
            own = own?.Unranked();
        var why = own is not null
            ? string.Join("; ", DefinitionChanges.Between(inForce, own, isPublic: true))
            : "it has errors";
        if (why.Length == 0)
            return [];
        // The log keeps the first reason of a finding, so each edit has a name of its own.
        return [new UnfitReport(new HostFault(kind, ConfigDigest.OfText(why)[..8]).ToString(), why)];
    }
}
