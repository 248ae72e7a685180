namespace Drcm.StateMachine.Configuration.Model;

/// <summary>Compares the services of cm.cfg with the units of this host.</summary>
internal sealed class ServiceUnits(ClusterDefinition definition, IHostFacts host)
{
    /// <summary>Where packages put unit files. Other names of a unit last there; <c>systemctl disable</c> removes those
    /// in <see cref="Local"/>.</summary>
    private static readonly string[] Packaged = ["/usr/lib/systemd/system", "/lib/systemd/system"];

    private const string Local = "/etc/systemd/system";

    private static readonly char[] Blanks = [' ', '\t', '\r'];

    private readonly Lazy<Dictionary<string, string>> _aliases = new(() => AliasesOf(host));

    /// <summary>Why systemd does not start the service of a row as intended, and the remedy; null if it does, or if the
    /// row has a script of its own. A fatal fault prevents every start.</summary>
    public (string What, string Remedy, bool IsFatal)? FaultOf(ServiceDefinition service)
    {
        if (service.Agent is not null || !service.StopCommand.StartsWith("systemctl ", StringComparison.Ordinal))
            return null;
        if (HostUnit.Of(host, service.ServiceName) is not { } unit)
            return null;
        var name = service.ServiceName;
        if (OwnName(name, unit) is { } own)
        {
            return (
                $"{name} is another name of {own}, and exists only while that unit is enabled",
                $"write {own} in the row",
                false
            );
        }
        if (unit.IsMissing)
            return ($"this host has no unit {name}", "install the service, or correct its name", true);
        if (unit.LoadState == "masked")
            return ($"{name} is masked on this host, so systemd does not start it", $"systemctl unmask {name}", true);
        if (unit.LoadState is "error" or "bad-setting")
            return ($"systemd cannot read the unit {name}", $"systemctl status {name} says why", true);
        if (unit.FileState == "transient")
        {
            return (
                $"{name} was started by systemd-run, and does not exist after its stop",
                "write a unit file for it",
                false
            );
        }
        if (!unit.IsPersistent || !definition.Nodes.Any(n => n.Backups.Any(b => b.Resource == service.Id)))
            return null;
        return (
            $"{name} has Persistent=true: after a move, systemd repeats a run that the other node has done",
            "remove that line, or write the job into [CM_CRONTABS]",
            false
        );
    }

    /// <summary>The name to write in place of one that may disappear; null if the name lasts.</summary>
    private string? OwnName(string name, HostUnit unit)
    {
        var bare = HostUnit.Bare(name);
        if (unit.IsMissing)
            return _aliases.Value.GetValueOrDefault(bare);
        var lasts = unit.Name == bare || Packaged.Any(d => IsThere($"{d}/{name}") || IsThere($"{d}/{name}.service"));
        return lasts ? null : unit.Name;
    }

    private bool IsThere(string path) => host.Stat(path) is not null;

    /// <summary>The names that a unit has while it is enabled, each with the unit's own name.</summary>
    private static Dictionary<string, string> AliasesOf(IHostFacts host)
    {
        const string key = "Alias=";
        var aliases = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var path in Packaged.Append(Local).SelectMany(d => host.Names(d).Select(f => $"{d}/{f}")))
        {
            var own = HostUnit.Bare(path[(path.LastIndexOf('/') + 1)..]);
            foreach (var line in (host.Read(path) ?? "").Split('\n'))
            {
                if (!line.StartsWith(key, StringComparison.Ordinal))
                    continue;
                foreach (var alias in line[key.Length..].Split(Blanks, StringSplitOptions.RemoveEmptyEntries))
                    aliases.TryAdd(HostUnit.Bare(alias), own);
            }
        }
        return aliases;
    }
}
