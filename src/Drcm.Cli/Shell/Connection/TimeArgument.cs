using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Shell.Connection;

/// <summary>The value of an option that is a time.</summary>
internal static class TimeArgument
{
    /// <returns>Null: the option was not given.</returns>
    /// <exception cref="ControlException">The text is not a time, or the time is outside the range.</exception>
    public static DateTimeOffset? Of(string option, string? text, TimeRange range = TimeRange.Past)
    {
        if (text is null)
            return null;
        return TimeReader.Read(text, DateTimeOffset.Now, range, out var at) is { } fault
            ? throw new ControlException($"{option} {text} {fault.What}", fault.Remedy, ExitCodes.Usage)
            : at;
    }
}
