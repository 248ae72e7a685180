namespace Drcm.StateMachine.Reconciliation;

/// <summary>The units of this host by the names in cm.cfg. A unit may have several names, for example <c>mysql</c> and
/// <c>mariadb</c>.</summary>
/// <param name="Own">The unit's own name for each name that differs from it.</param>
public sealed record UnitNames(ImmutableSortedDictionary<string, string> Own)
{
    public static UnitNames None { get; } =
        new(ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal));

    /// <param name="names">Names in cm.cfg, without <c>.service</c>.</param>
    /// <param name="shown">What <c>systemctl show --property=Id</c> prints for these names: a line for each of them, in
    /// their order.</param>
    public static UnitNames Read(ImmutableArray<string> names, string shown)
    {
        ArgumentNullException.ThrowIfNull(shown);
        const string property = "Id=";
        var units = shown
            .Split('\n')
            .Where(l => l.StartsWith(property, StringComparison.Ordinal))
            .Select(l => HostUnit.Bare(l[property.Length..]))
            .ToArray();
        if (units.Length != names.Length)
            return None;
        return new UnitNames(
            names
                .Zip(units)
                .Where(n => n.First != n.Second)
                .ToImmutableSortedDictionary(n => n.First, n => n.Second, StringComparer.Ordinal)
        );
    }

    /// <summary>Whether two rows stand for the same thing on this host, or share an address.</summary>
    internal bool AreSame(ResourceDefinition one, ResourceDefinition other) =>
        IdentityParts.Overlap(Of(one), Of(other));

    private string Of(ResourceDefinition row) =>
        row is ServiceDefinition { Unit: { } unit } && Own.TryGetValue(unit, out var own)
            ? $"service:{own}"
            : row.Identity;
}
