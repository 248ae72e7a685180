namespace Drcm.StateMachine;

/// <summary>Which of several times comes first, or last.</summary>
internal static class TimeOrder
{
    public static TimeSpan Earliest(TimeSpan first, params ReadOnlySpan<TimeSpan> others)
    {
        foreach (var other in others)
        {
            if (other < first)
                first = other;
        }
        return first;
    }

    public static TimeSpan Latest(TimeSpan a, TimeSpan b) => a > b ? a : b;
}
