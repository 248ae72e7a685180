namespace Drcm.StateMachine.Configuration.HostChecks;

/// <summary>Finds services that systemd starts by itself, although the cluster decides where they run.</summary>
internal static class BootUnits
{
    /// <param name="here">The node of this host; null if it is not known.</param>
    public static IEnumerable<Diagnostic> Check(
        ClusterDefinition definition,
        NodeDefinition? here,
        SourceMap sources,
        IHostFacts host
    )
    {
        var topology = Topology.Of(definition);
        foreach (
            var service in definition
                .Resources.OfType<ServiceDefinition>()
                .Where(s => s.Foreign != ForeignPolicy.Ignore)
        )
        {
            if (
                !(topology.IsLookedFor(service) || topology.Groups.ContainsKey(service.Id))
                || (here is not null && !ReleaseRules.MayRun(here, service.Id))
            )
                continue;
            if (HostUnit.Of(host, service.ServiceName) is not { } unit)
                continue;
            foreach (var (what, remedy) in Boot(service, unit, host).Concat(Triggers(service, unit, host)))
            {
                var at = sources.Of(service.Id, "service_name");
                yield return Diagnostic.Warning(at, $"{what}, even while another node runs {service.Id}", remedy);
            }
        }
    }

    private static IEnumerable<(string What, string Remedy)> Boot(
        ServiceDefinition service,
        HostUnit unit,
        IHostFacts host
    )
    {
        if (UnitStarts.AtBoot(host, service.ServiceName) is not { } start)
            yield break;
        var together = start.Unit == unit.Name ? "" : $" together with {start.Unit}";
        yield return ($"systemd starts {unit.Name} at boot{together}", $"on every node: {start.End}");
    }

    /// <summary>Sockets, timers and paths. One that the service itself has started is active only where the service
    /// runs.</summary>
    private static IEnumerable<(string What, string Remedy)> Triggers(
        ServiceDefinition service,
        HostUnit unit,
        IHostFacts host
    ) =>
        from trigger in unit.Triggers
        where
            UnitStarts.AtBoot(host, trigger) is not null
            || (!unit.IsActive && HostUnit.Of(host, trigger) is { IsActive: true })
        select (
            $"{trigger} starts {unit.Name} by itself",
            $"on every node that does not run {service.Id}: systemctl disable --now {trigger}; "
                + "on the one that does: the same without --now"
        );

    /// <summary>Rows for <c>[CM_OPTIONS]</c> with which drcm stops services that were started without it. They are for
    /// services whose data is on a disk that one node has at a time, because a copy on another node is never
    /// intended.</summary>
    public static ImmutableArray<string> RowsToStop(ClusterDefinition definition)
    {
        var topology = Topology.Of(definition);
        return
        [
            .. definition
                .Resources.OfType<ServiceDefinition>()
                .Where(s =>
                    s.Foreign == ForeignPolicy.Report
                    && topology
                        .After.GetValueOrDefault(s.Id, [])
                        .Any(b => topology.Resources[b] is FilesystemDefinition { IsExclusive: true })
                )
                .Select(s => $"{s.Id}, foreign=stop"),
        ];
    }
}
