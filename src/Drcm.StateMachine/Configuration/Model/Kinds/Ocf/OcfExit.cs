namespace Drcm.StateMachine.Configuration.Model.Ocf;

/// <summary>What the exit codes of an agent mean.</summary>
public static class OcfExit
{
    public const int NotRunning = 7;

    /// <summary>Mark at the beginning of the line in which an agent explains its failure.</summary>
    private const string ReasonMark = "ocf-exit-reason:";

    private const int NotValidHere = 2;
    private const int NoSuchAction = 3;
    private const int NotInstalled = 5;
    private const int NotConfigured = 6;
    private const int Degraded = 190;
    private const int DegradedPromoted = 191;

    /// <summary>True if another attempt on the same host can only fail as well.</summary>
    public static bool IsFinal(int code) => code is NotValidHere or NotInstalled or NotConfigured;

    /// <summary>True if the resource runs, and the agent expects that it may fail soon.</summary>
    public static bool IsDegraded(int code) => code == Degraded;

    /// <summary>The meaning of a code, as a clause for people; empty if the code has no meaning of its own.</summary>
    public static string Words(int code) =>
        code switch
        {
            NotValidHere => "a parameter is not valid on this node",
            NoSuchAction => "the agent has no such action",
            4 => "not permitted",
            NotInstalled => "not possible on this node",
            NotConfigured => "not possible on any node",
            NotRunning => "not running",
            8 or 9 or DegradedPromoted => "the agent runs promoted, which drcm does not support",
            _ => "",
        };

    /// <summary>The explanation of a failure in an agent's output; null if there is none.</summary>
    public static string? Reason(string output) =>
        output
            .Split('\n')
            .LastOrDefault(l => l.StartsWith(ReasonMark, StringComparison.Ordinal))
            ?[ReasonMark.Length..].Trim();

    /// <summary>What <see cref="OcfCall.ValidateAll"/> found; null if it found nothing, or if the agent cannot check
    /// its parameters.</summary>
    public static string? WhyNotValid(int code, string output)
    {
        if (code is 0 or NoSuchAction)
            return null;
        var reason = Reason(output)
            ?? output
                .Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                .LastOrDefault()
            ?? "";
        return string.Join(": ", new[] { Words(code), reason }.Where(w => w.Length > 0).DefaultIfEmpty($"exit {code}"));
    }
}
