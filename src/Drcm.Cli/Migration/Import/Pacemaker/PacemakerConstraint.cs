namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>A constraint between two resources: <c>rsc_colocation</c> or <c>rsc_order</c>.</summary>
/// <param name="Resource">ID of the one that depends, or that starts later.</param>
internal sealed record PacemakerConstraint(CibElement Element, string Resource, string Other)
{
    private static readonly string[] Usual = ["", "start", "Started"];

    /// <summary>The pairs that the constraint means, also for sets of resources. Empty if drcm has no such
    /// rule; the constraint is then listed as left out.</summary>
    public static ImmutableArray<PacemakerConstraint> Of(CibElement element)
    {
        var (resource, other) = element.Name == "rsc_order" ? ("then", "first") : ("rsc", "with-rsc");
        var sets = element.Children.Where(c => c.Name == "resource_set").ToArray();
        if (!IsPlain(element, $"{resource}-action", $"{resource}-role", $"{other}-action", $"{other}-role"))
            return [];
        if (sets.Length == 0)
            return [new PacemakerConstraint(element, element[resource], element[other])];
        if (!Array.TrueForAll(sets, IsPlain))
            return [];
        return [.. Pairs(sets).Select(p => new PacemakerConstraint(element, p.Later, p.Earlier))];
    }

    /// <summary>Marks what <c>with</c>, <c>needs</c> or <c>apart</c> now say.</summary>
    public void Settle()
    {
        Element.Settle("rsc", "with-rsc", "first", "then", "score", "kind");
        foreach (
            var (name, _) in Element.Attributes.Where(a => Usual.Contains(a.Value) || a is ("symmetrical", "true"))
        )
            Element.Use(name);
        foreach (var set in Element.Children)
        {
            set.Settle("sequential", "require-all", "action", "role");
            foreach (var reference in set.Children)
                reference.Settle();
        }
    }

    private static bool IsPlain(CibElement set) =>
        IsPlain(set, "action", "role")
        && set["require-all"] is "" or "true"
        && set["score"].Length + set[PcsConfig.MaybeSorted].Length == 0;

    /// <summary>True if resources are only started, not promoted or stopped.</summary>
    private static bool IsPlain(CibElement element, params ReadOnlySpan<string> attributes)
    {
        foreach (var attribute in attributes)
        {
            if (!Usual.Contains(element[attribute]))
                return false;
        }
        return true;
    }

    /// <summary>Each resource follows the one before it in its set, and those of a set follow those of the set
    /// before.</summary>
    private static IEnumerable<(string Later, string Earlier)> Pairs(IEnumerable<CibElement> sets)
    {
        string[] before = [];
        foreach (var set in sets)
        {
            string[] members = [.. set.Children.Select(r => r.Id)];
            var isChain = set["sequential"] is "" or "true";
            foreach (var later in isChain ? members.Take(1) : members)
            {
                foreach (var earlier in before)
                    yield return (later, earlier);
            }
            for (var i = 1; isChain && i < members.Length; i++)
                yield return (members[i], members[i - 1]);
            before = isChain ? [.. members.TakeLast(1)] : members;
        }
    }
}
