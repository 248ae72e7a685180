namespace Drcm.StateMachine.Reconciliation;

/// <summary>The stored format of the detail of <c>resource.failed</c>: the action, a blank, and text for people. The
/// logs and histories of all releases name the action nowhere else.</summary>
public static class FailureDetail
{
    private const string Start = "start";

    public static string OfStart(string text) => $"{Start} {text}";

    public static bool IsOfStart(string detail) => detail.Split(' ', 2)[0] == Start;
}
