using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Simulation.Cluster;

/// <summary>Changes that an operator makes to one row of a running cluster.</summary>
internal static class ChangedRows
{
    /// <param name="number">Selects the row and the kind of change.</param>
    public static ClusterDefinition Of(ClusterDefinition definition, int number)
    {
        if (definition.Resources.IsEmpty)
            return definition;
        var row = definition.Resources[number % definition.Resources.Length];
        return (number / definition.Resources.Length % 4) switch
        {
            0 or 1 => With(definition, row, Another(row)),
            2 => With(
                definition,
                row,
                row with
                {
                    StopTimeout = row.StopTimeout.Time * 1.5,
                    MigrationThreshold = row.MigrationThreshold + 1,
                }
            ),
            _ => Moved(definition, row),
        };
    }

    /// <summary>Gives the nickname another identity. A second call restores the first identity.</summary>
    private static ResourceDefinition Another(ResourceDefinition row) =>
        row switch
        {
            IpAddressDefinition ip => ip with
            {
                Address = ip.Address.StartsWith("10.0.", StringComparison.Ordinal)
                    ? $"10.7.{ip.Address[5..]}"
                    : $"10.0.{ip.Address[5..]}",
            },
            CrontabDefinition cron => cron with { TemplateFile = Other(cron.TemplateFile) },
            ServiceDefinition service => service with { ServiceName = Other(service.ServiceName) },
            ApplicationDefinition application => application with { StartProgram = Other(application.StartProgram) },
            FilesystemDefinition filesystem => filesystem with { Target = Other(filesystem.Target) },
            _ => throw new System.Diagnostics.UnreachableException(),
        };

    private static string Other(string value) =>
        value.EndsWith("-b", StringComparison.Ordinal) ? value[..^2] : $"{value}-b";

    private static ClusterDefinition With(
        ClusterDefinition definition,
        ResourceDefinition row,
        ResourceDefinition changed
    ) => definition with { Resources = definition.Resources.Replace(row, changed) };

    /// <summary>Turns a service into an application, or an application into a service. Other rows stay as they
    /// are.</summary>
    private static ClusterDefinition Moved(ClusterDefinition definition, ResourceDefinition row)
    {
        ResourceDefinition? moved = row switch
        {
            ServiceDefinition s => new ApplicationDefinition
            {
                Id = new ResourceId(ResourceKind.Application, s.Id.Nickname),
                IsExclusive = s.IsExclusive,
                StartTimeout = s.StartTimeout,
                StopTimeout = s.StopTimeout,
                MonitorTimeout = s.MonitorTimeout,
                MigrationThreshold = s.MigrationThreshold,
                Failback = s.Failback,
                Probe = ProbeKind.BuiltIn,
                User = "root",
                Group = "root",
                StartProgram = $"run {s.ServiceName}",
                StopProgram = "end",
                EnsureScript = "",
            },
            ApplicationDefinition a => new ServiceDefinition
            {
                Id = new ResourceId(ResourceKind.Service, a.Id.Nickname),
                IsExclusive = a.IsExclusive,
                StartTimeout = a.StartTimeout,
                StopTimeout = a.StopTimeout,
                MonitorTimeout = a.MonitorTimeout,
                MigrationThreshold = a.MigrationThreshold,
                Failback = a.Failback,
                Probe = ProbeKind.BuiltIn,
                ServiceName = $"unit-of-{a.Id.Nickname}",
                Script = "/x/service.sh",
            },
            _ => null,
        };
        if (moved is null)
            return definition;
        return definition with
        {
            Groups =
            [
                .. definition.Groups.Select(g =>
                    g with
                    {
                        Members = [.. Renamed(g.Members, r => r == row.Id ? moved.Id : r)],
                    }
                ),
            ],
            Resources = [.. definition.Resources.Select(r => r == row ? moved : r).OrderBy(r => r.Id.Kind)],
            Nodes =
            [
                .. definition.Nodes.Select(n =>
                    n with
                    {
                        HomeResources = Renamed(n.HomeResources, r => r == row.Id ? moved.Id : r)
                            .OrderBy(r => r.Kind)
                            .ToImmutableArray(),
                        Backups = Renamed(n.Backups, b => b.Resource == row.Id ? new SlotId(moved.Id, b.Home) : b)
                            .OrderBy(b => b.Resource.Kind)
                            .ToImmutableArray(),
                    }
                ),
            ],
        };
    }

    private static IEnumerable<T> Renamed<T>(ImmutableArray<T> names, Func<T, T> rename) => names.Select(rename);
}
