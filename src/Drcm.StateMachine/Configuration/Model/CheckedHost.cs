using Drcm.StateMachine.Configuration.Model.Ocf;

namespace Drcm.StateMachine.Configuration.Model;

/// <summary>Finds checks that cannot be good on this host, because something is not there, or that say nothing about
/// it.</summary>
internal static class CheckedHost
{
    public static IEnumerable<Diagnostic> Check(
        ClusterDefinition definition,
        NodeDefinition? here,
        SourceMap sources,
        IHostFacts host
    )
    {
        var made = here is null ? definition.Checks : Topology.Of(definition).ChecksOn(here.Id);
        foreach (var check in made)
        {
            if (
                CheckTarget.Parse(check.Target) is { } target
                && (Missing(target, host) ?? MissingRow(definition, target)) is { } missing
            )
                yield return Diagnostic.Warning(
                    sources.Of(check.Name),
                    $"this host has no {missing}, so {check.Name} is always bad here",
                    "install it, or correct the row"
                );
            if (AskedAddress(definition, check) is { } ip)
            {
                yield return Diagnostic.Warning(
                    sources.Of(check.Name),
                    $"{check.Name} asks the floating address {ip.Address}: all nodes then look at its owner, "
                        + "so the address never moves",
                    "ask 127.0.0.1, or check the service or its process"
                );
            }
        }
    }

    /// <summary>A floating address that the check asks, and that moves with what needs the check.</summary>
    private static IpAddressDefinition? AskedAddress(ClusterDefinition definition, CheckDefinition check)
    {
        var asked = CheckTarget.Parse(check.Target)?.Host;
        return asked is null || !Addresses.TryNormalize(asked, out var address)
            ? null
            : Topology
                .Of(definition)
                .InOrder.Where(s => s.Unit.Checks.Contains(check.Nickname))
                .Select(s => s.Resource)
                .OfType<IpAddressDefinition>()
                .SelectMany(row => row.Choices())
                .FirstOrDefault(ip => Addresses.TryNormalize(ip.Address, out var own) && own == address);
    }

    private static string? MissingRow(ClusterDefinition definition, CheckTarget target)
    {
        if (target.Kind != CheckKind.Standby || CheckTarget.Standby(target.Of) is not var (name, _))
            return null;
        var id = ResourceKinds.Database(name);
        return definition.Resources.Any(r => r.Id == id) ? null : $"row {name} in [{KindLayout.Of(id.Kind).Section}]";
    }

    private static string? Missing(CheckTarget target, IHostFacts host) =>
        target.Kind switch
        {
            CheckKind.Program
                when ScriptWords.First(target.Of) is var program && ResourceCheck.PathOf(program, host) is null =>
                program,
            CheckKind.Ocf when OcfAgent.Of(target.Of) is { } agent && host.Stat(agent.Path) is null => $"agent {agent}",
            CheckKind.Service when HostUnit.Of(host, target.Of) is { IsMissing: true } => $"unit {target.Of}",
            CheckKind.Interface when !target.Of.Trim('\'').Split('|').Any(host.HasInterface) =>
                $"interface {target.Of}",
            _ => null,
        };
}
