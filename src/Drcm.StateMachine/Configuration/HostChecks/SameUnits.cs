namespace Drcm.StateMachine.Configuration.HostChecks;

/// <summary>Finds rows that name one unit of this host in different ways, although only one node at a time may run it.
/// The log compares the names in the rows, so it would give each row a node of its own.</summary>
internal static class SameUnits
{
    public static IEnumerable<Diagnostic> Check(ClusterDefinition definition, SourceMap sources, IHostFacts host)
    {
        var rows = definition
            .Resources.OfType<ServiceDefinition>()
            .Where(s => s.Unit is not null)
            .ToLookup(s => HostUnit.Of(host, s.ServiceName) is { IsMissing: false } unit ? unit.Name : s.Unit!);
        foreach (var same in rows)
        {
            if (!same.Any(s => s.IsExclusive))
                continue;
            var first = same.First();
            foreach (var other in same.Where(s => s.Unit != first.Unit))
            {
                yield return Diagnostic.Warning(
                    sources.Of(other.Id, "service_name"),
                    $"{other.Id} is the same unit as {first.Id} ({same.Key}), and exclusive: two nodes may run it",
                    $"remove one of the rows, or write {same.Key} in both"
                );
            }
        }
    }
}
