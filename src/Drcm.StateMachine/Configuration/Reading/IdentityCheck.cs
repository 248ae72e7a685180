namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>Refuses the later of two rows for the same exclusive thing, because two nicknames would mean two owners
/// (O14).</summary>
internal static class IdentityCheck
{
    public static IEnumerable<ResourceDefinition> Unique(
        IEnumerable<(ResourceRow Row, ResourceDefinition Definition)> resources,
        ResourceRows rows,
        DiagnosticBag bag
    )
    {
        var seen = new SortedDictionary<string, (ResourceRow Row, ResourceDefinition Definition)>(
            StringComparer.Ordinal
        );
        foreach (var (row, definition) in resources)
        {
            var claims = definition.Claims;
            if (
                claims.FirstOrDefault(c =>
                    seen.TryGetValue(c, out var other) && (other.Definition.IsExclusive || definition.IsExclusive)
                ) is
                { } identity
            )
            {
                var (first, before) = seen[identity];
                if (
                    definition is not IpAddressDefinition
                    && definition.IdentityAt(FeatureLevel.First) != before.IdentityAt(FeatureLevel.First)
                )
                {
                    // Earlier releases accepted both rows.
                    bag.Warn(
                        row.At,
                        $"{row.Id} is the same thing as {first.Id} on line {first.At.Line}, written in another way "
                            + $"({identity}): only one of them runs",
                        "remove one of them"
                    );
                    yield return definition;
                    continue;
                }
                bag.Error(
                    row.At,
                    $"{row.Id} is the same thing as {first.Id} on line {first.At.Line} ({identity}), and exclusive",
                    "remove one of them; this one is left out"
                );
                rows.Refuse(row);
                continue;
            }
            foreach (var claim in claims)
                seen.TryAdd(claim, (row, definition));
            yield return definition;
        }
    }
}
