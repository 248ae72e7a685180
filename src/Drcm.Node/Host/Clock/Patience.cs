namespace Drcm.Node.Host.Clock;

/// <summary>Stretches the fixed times for which a program waits for an answer to a question or a command. A host that
/// is overloaded or emulated needs that. No time that decides about ownership depends on it.</summary>
internal static class Patience
{
    private const string Variable = "DRCM_PATIENCE";

    /// <summary>The longest of these times is minutes, and must still end.</summary>
    private const int FactorMax = 100;

    public static int Factor { get; } = FactorOf(Environment.GetEnvironmentVariable(Variable));

    public static TimeSpan For(TimeSpan usual) => usual * Factor;

    /// <summary>1, unless the value of the variable is a greater whole number.</summary>
    internal static int FactorOf(string? value) =>
        int.TryParse(value, CultureInfo.InvariantCulture, out var factor) ? Math.Clamp(factor, 1, FactorMax) : 1;
}
