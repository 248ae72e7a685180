using Drcm.Node.Resources.Mounts;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Directories.Trees;

/// <summary>Checks whether the directory of a row can be the source or the target of a push.</summary>
internal static class DirectoryCheck
{
    public static string? WhyNot(ReplicationDefinition row)
    {
        if (row.MustBeMounted && !IsMounted(row.Directory))
            return $"nothing is mounted on {row.Directory} (mounted=yes)";
        return Directory.Exists(row.Directory)
            ? null
            : $"the directory {row.Directory} does not exist; create or mount it";
    }

    private static bool IsMounted(string directory) =>
        FilesystemProbe
            .Of(
                new FilesystemDefinition
                {
                    Id = default,
                    Source = "",
                    Target = directory,
                    Script = "",
                }
            )
            .State != ProbeState.Absent;
}
