using Drcm.Node.Resources.Mounts;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;

namespace Drcm.Node.Replicas.Directories;

/// <summary>Checks whether a directory can be the source or the target of a push, the rsync run that replicates it to
/// another node. Each method returns the reason for a refusal, or null. A missing mount looks like an empty directory,
/// and pushing that would empty the other side.</summary>
internal static class DirectoryCheck
{
    public static Ending? WhyNotSource(ReplicationDefinition row)
    {
        if (WhyNotTarget(row) is { } whyNot)
            return Refusal(whyNot, PushSource.Unusable);
        try
        {
            return !DirectoryInspector.IsEmpty(row.Directory)
                ? null
                : Refusal(
                    $"{row.Directory} is empty, and is not pushed because that could empty the other copies; "
                        + "mount it, or create a file in it",
                    PushSource.Empty
                );
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return Refusal($"{row.Directory} cannot be read: {e.Message}", PushSource.Unusable);
        }

        static Ending Refusal(string why, PushSource source) => new(PushOutcome.Refused, why, Source: source);
    }

    public static string? WhyNotTarget(ReplicationDefinition row)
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
