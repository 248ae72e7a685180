namespace Drcm.Bench.Clients;

/// <summary>The values that the runs of one row have measured, printed as lines of a table.</summary>
internal sealed class Figures
{
    private readonly List<(string Line, bool IsDrcm, double Value)> _values = [];

    public static void PrintLine(string line, string drcm, string keepalived) =>
        Console.WriteLine($"{line, -68}{drcm, 26}{keepalived, 26}");

    /// <param name="value">Infinite: a client hangs.</param>
    public void Add(Contender of, string line, double value) => _values.Add((line, of is DrcmContender, value));

    public void Print()
    {
        foreach (var line in _values.GroupBy(value => value.Line))
        {
            var columns = line.ToLookup(value => value.IsDrcm, value => value.Value);
            PrintLine($"  {line.Key}", Cell([.. columns[true].Order()]), Cell([.. columns[false].Order()]));
        }
    }

    private static string Cell(double[] sorted) =>
        sorted switch
        {
            [] => "-",
            [var only] => Text(only),
            _ => $"{Text(sorted[sorted.Length / 2])} ({Text(sorted[0])} to {Text(sorted[^1])})",
        };

    private static string Text(double value) =>
        double.IsInfinity(value) ? "hangs"
        : double.IsInteger(value) ? $"{value:0}"
        : $"{value:0.00}";
}
