namespace Drcm.Node.Host.Clock;

/// <summary>Stretches the fixed times for which a program waits for an answer to a question or a command. A host that
/// is overloaded or emulated needs that. No time that decides about ownership depends on it.</summary>
internal static class Patience
{
    private const string Variable = "DRCM_PATIENCE";

    /// <summary>The longest of these times is minutes, and must still end.</summary>
    private const int FactorMax = 100;

    /// <summary>1, unless <c>DRCM_PATIENCE</c> is a greater whole number.</summary>
    public static int Factor { get; } =
        int.TryParse(Environment.GetEnvironmentVariable(Variable), CultureInfo.InvariantCulture, out var factor)
            ? Math.Clamp(factor, 1, FactorMax)
            : 1;

    public static TimeSpan For(TimeSpan usual) => usual * Factor;
}
