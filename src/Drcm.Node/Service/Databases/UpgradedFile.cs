using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions.Databases;
using Drcm.StateMachine.State;

namespace Drcm.Node.Service.Databases;

/// <summary>A cm.cfg in which only the cluster in the row of a database has changed.</summary>
internal static class UpgradedFile
{
    /// <summary>Comments, commands and other rows may have the same text, so each place is tried.</summary>
    /// <returns>Null: the file is not the configuration in force.</returns>
    public static string? Of(string file, ClusterState state, DatabaseDefinition row, string cluster)
    {
        for (var at = 0; (at = file.IndexOf(row.Cluster, at, StringComparison.Ordinal)) >= 0; at++)
        {
            var changed = file[..at] + cluster + file[(at + row.Cluster.Length)..];
            if (
                CmConfigReader.Read(changed).Definition is { } read
                && UpgradeDatabase.HasOnlyNewRow(state, row.Id.Nickname, cluster, CanonicalText.Render(read))
            )
                return changed;
        }
        return null;
    }
}
