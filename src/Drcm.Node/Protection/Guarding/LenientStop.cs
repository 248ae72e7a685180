using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Protection.Guarding;

/// <summary>The stop script as the guard runs it. A stop that fails because nothing runs any more counts as done, by
/// the same rules as in the daemon (docs/scripts.md). The guard knows only exit codes, so a shell around the script
/// applies the rules.</summary>
internal static class LenientStop
{
    private const string Shell = "/bin/sh";

    /// <param name="homes">Process groups in which the resource runs; empty: unknown.</param>
    public static LaunchPlan Of(LaunchPlan stop, ResourceDefinition resource, IReadOnlyList<ProcessGroup> homes) =>
        resource.Id.Kind.IsAlwaysExclusive() ? stop
        : resource.ScriptFor(ScriptAction.Status) is { RunAs: null } status
            ? Around(stop, StatusDecides(stop.Arguments[^1], status), stop.Arguments.Length - 1)
        : homes.Count == 0 ? stop
        : Around(stop, HomesDecide(homes), stop.Arguments.Length);

    /// <param name="action">The last argument of the script.</param>
    private static string StatusDecides(string action, ScriptLine status) =>
        $"""
            "$0" "$@" {action} && exit; "$0" "$@" {status.Arguments[^1]}; [ $? -eq {status.NotActive} ]
            """;

    /// <summary>The guard kills the process groups itself. A process that is in one of the control groups, but has left
    /// the process groups, still counts as running.</summary>
    private static string HomesDecide(IReadOnlyList<ProcessGroup> homes) =>
        $$"""
            "$0" "$@" && exit
            for process in $(cat {{string.Join(
                ' ',
                homes.Select(h => $"'{ControlGroups.MembersOf(h)}'")
            )}} 2>/dev/null); do
                group=$(sed 's/.*) . [0-9]* \([0-9]*\) .*/\1/' "/proc/$process/stat" 2>/dev/null)
                case ' ended {{string.Join(
                ' ',
                homes.Select(h => h.Id)
            )}} ' in *" ${group:-ended} "*) ;; *) exit 1 ;; esac
            done
            """;

    private static LaunchPlan Around(LaunchPlan stop, string text, int words) =>
        stop with
        {
            Path = Shell,
            Arguments = ["sh", "-c", text, stop.Path, .. stop.Arguments.Skip(1).Take(words - 1)],
        };
}
