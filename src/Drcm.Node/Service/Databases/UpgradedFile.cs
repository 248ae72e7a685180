using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions.Databases;
using Drcm.StateMachine.State;

namespace Drcm.Node.Service.Databases;

/// <summary>A cm.cfg in which only the cluster and the programs of a database have changed.</summary>
internal static class UpgradedFile
{
    /// <summary>Comments, commands and other rows may have the same text, so each place is tried.</summary>
    /// <returns>Null: the file is not the configuration in force.</returns>
    public static string? Of(
        string file,
        ClusterState state,
        DatabaseDefinition row,
        string cluster,
        string programs
    ) =>
        Replaced(file, row.Cluster, cluster)
            .SelectMany(changed => programs.Length == 0 ? [changed] : Replaced(changed, row.Programs, programs))
            .FirstOrDefault(changed =>
                CmConfigReader.Read(changed).Definition is { } read
                && UpgradeDatabase.HasOnlyNewRow(state, row.Id.Nickname, cluster, programs, CanonicalText.Render(read))
            );

    private static IEnumerable<string> Replaced(string file, string former, string next)
    {
        for (var at = 0; at < file.Length && (at = file.IndexOf(former, at, StringComparison.Ordinal)) >= 0; at++)
            yield return file[..at] + next + file[(at + former.Length)..];
    }
}
