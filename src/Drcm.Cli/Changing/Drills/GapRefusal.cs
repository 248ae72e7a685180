using Drcm.StateMachine.Events.Databases;

namespace Drcm.Cli.Changing.Drills;

/// <summary>The cluster refuses a move that may leave a gap in a WAL archive. A rehearsal is not worth that, so a drill
/// gives its own remedy. Other refusals stay as they are.</summary>
internal static class GapRefusal
{
    public static bool Is(string refusal) => refusal.Contains(DatabaseRemarks.AcceptGap, StringComparison.Ordinal);

    public static string BeforeDrill(string refusal) =>
        With(refusal, "and repeat the drill. A drill accepts no gap, also with --force.");

    public static string OnWayBack(string refusal) => With(refusal, "and the drill continues by itself");

    public static string AfterDrill(string refusal) => With(
        refusal, "and move it back with drcm resource move. Or add --accept-gap, and take a new backup afterwards");

    private static string With(string refusal, string remedy) =>
        refusal.Replace(DatabaseRemarks.AcceptGap, remedy, StringComparison.Ordinal);
}
