namespace Drcm.StateMachine;

/// <summary>Suggests known names for an unknown one.</summary>
public static class Nearest
{
    /// <summary>Largest edit distance at which a name counts as a typing error.</summary>
    private const int SlipDistanceMax = 2;

    /// <summary>The nearest of the known names, without regard to case; null: none is near.</summary>
    public static string? To(string name, IEnumerable<string> known) =>
        known.Where(k => Distance(k, name) <= SlipDistanceMax).MinBy(k => Distance(k, name));

    /// <summary>The end of an error message: a question with the nearest name, or the known names, at most
    /// <paramref name="namesMax"/>.</summary>
    public static string Remedy(string name, IReadOnlyCollection<string> known, int namesMax = 10)
    {
        if (To(name, known) is { } near)
            return $"did you mean {near}?";
        if (known.Count == 0)
            return "there are none";
        return $"known are {Words.List(known, namesMax)}";
    }

    /// <summary>Edit distance; not computed if the lengths alone show that it is too great.</summary>
    internal static int Distance(string a, string b)
    {
        if (Math.Abs(a.Length - b.Length) > SlipDistanceMax)
            return int.MaxValue;
        var row = Enumerable.Range(0, b.Length + 1).ToArray();
        for (var i = 1; i <= a.Length; i++)
        {
            var diagonal = row[0];
            row[0] = i;
            for (var j = 1; j <= b.Length; j++)
            {
                var cost = diagonal + (char.ToLowerInvariant(a[i - 1]) == char.ToLowerInvariant(b[j - 1]) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.Min(cost, Math.Min(row[j], row[j - 1]) + 1);
            }
        }
        return row[b.Length];
    }
}
