namespace Drcm.StateMachine.Configuration.HostChecks;

/// <summary>The service that runs keepalived without VRRP, so that its checker keeps the kernel's IPVS table. drcm
/// only moves the addresses.</summary>
public static class LoadBalancer
{
    public const string Unit = "drcm-lvs";

    public const string FileName = "lvs.conf";

    /// <summary>The file that <see cref="Unit"/> reads.</summary>
    public const string Settings = $"/etc/drcm/{FileName}";

    private const string Program = "/usr/sbin/keepalived";

    internal static bool Is(ResourceDefinition resource) => resource is ServiceDefinition { Unit: Unit };

    /// <param name="here">The node of this host; null if it is not known.</param>
    internal static IEnumerable<Diagnostic> Check(
        ClusterDefinition definition,
        NodeDefinition? here,
        SourceMap sources,
        IHostFacts host
    )
    {
        if (definition.Resources.FirstOrDefault(Is) is not { } service)
            yield break;
        var at = sources.Of(service.Id, "service_name");
        if (UnitStarts.AtBoot(host, "keepalived") is { } start)
        {
            yield return Diagnostic.Warning(
                at,
                $"systemd starts keepalived at boot, which would compete for the addresses and the table of {Unit}",
                $"on every node: {start.End}"
            );
        }
        if (here is not null && !ReleaseRules.MayRun(here, service.Id))
            yield break;
        if (host.Stat(Program) is null)
            yield return Missing(Program, "install the package keepalived, and disable its own service");
        if (host.Stat(Settings) is null)
            yield return Missing(Settings, "put it on one node, and run drcm config apply FILE --with-files there");

        Diagnostic Missing(string path, string remedy) =>
            Diagnostic.Error(at, $"{path} is missing, and {service.Id} needs it", remedy) with
            {
                Prevents = service.Id,
                Missing = path,
            };
    }
}
