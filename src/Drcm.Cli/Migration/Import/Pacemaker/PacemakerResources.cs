using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>Converts Pacemaker's primitives to rows of cm.cfg. drcm can run their OCF agents without changes.</summary>
/// <param name="defaults">Settings of resources and operations that have none of their own.</param>
internal sealed class PacemakerResources(ImportedCluster cluster, PacemakerDefaults defaults)
{
    private const string Scripts = "/etc/drcm/resources";
    private const string Parameters = "instance_attributes";
    private const string Level = "OCF_CHECK_LEVEL";

    private const int ThresholdMax = 1000;

    /// <summary>Types of agents that name a service already.</summary>
    private readonly HashSet<string> _names = [];

    /// <summary>The kind of a resource; null: drcm cannot run it.</summary>
    public static ResourceKind? KindOf(CibElement primitive) =>
        (primitive["class"], primitive["provider"], primitive["type"]) switch
        {
            // The other agents of this provider store what they find in Pacemaker.
            ("ocf", "pacemaker", not "Dummy") => null,
            ("ocf", _, "IPaddr2" or "IPaddr" or "IPv6addr") => ResourceKind.Ip,
            ("ocf", _, "Filesystem") => ResourceKind.Filesystem,
            ("ocf" or "systemd" or "service" or "lsb", _, { Length: > 0 }) => ResourceKind.Service,
            _ => null,
        };

    /// <summary>Adds a resource to the cluster.</summary>
    /// <param name="isClone">True if several nodes run it at the same time.</param>
    /// <returns>Null if drcm cannot run it. All its parts then stay unused.</returns>
    public ImportedResource? Add(CibElement primitive, bool isClone = false)
    {
        if (KindOf(primitive) is not { } kind)
            return null;
        var resource = Of(primitive, kind, isClone);
        cluster.Resources.Add(resource);
        var agent = $"{primitive["class"]}:{primitive["provider"]}:{primitive["type"]}".Replace(
            "::",
            ":",
            StringComparison.Ordinal
        );
        cluster.Carry($"{agent} {primitive.Id} as {resource.Id}{(isClone ? ", on several nodes at once" : "")}");
        return resource;
    }

    /// <summary>The value of a parameter; empty: it has none.</summary>
    public static string Peek(CibElement primitive, string parameter) => primitive.Peek(Parameters, parameter) ?? "";

    /// <summary>Seconds between two monitors; null: none is configured.</summary>
    public static int? Interval(CibElement primitive) =>
        Operations(primitive)
            .Where(o => o["name"] == "monitor")
            .Select(o => Duration.Seconds(o["interval"]))
            .FirstOrDefault();

    private ImportedResource Of(CibElement primitive, ResourceKind kind, bool isClone)
    {
        primitive.Settle("class", "provider", "type");
        string[] values = kind switch
        {
            ResourceKind.Ip => Address(primitive),
            ResourceKind.Filesystem => [Take(primitive, "device"), Take(primitive, "directory"), Mounter(primitive)],
            _ when primitive["class"] == "ocf" => [ServiceName(primitive), Agent(primitive)],
            _ => [primitive["type"], $"{Scripts}/service.sh"],
        };
        string[] exclusive = kind.IsAlwaysExclusive() || isClone ? [] : ["exclusive=yes"];
        return new ImportedResource(kind, cluster.FreeName(kind, primitive.Id), [.. values], "", [])
        {
            Options = [.. exclusive, .. Limits(primitive, kind)],
        };
    }

    /// <summary>The migration threshold as an option. Pacemaker's 0 and INFINITY mean that failures never move a
    /// resource.</summary>
    public static IEnumerable<string> Threshold(string? failures) =>
        failures switch
        {
            null => [],
            "0" or "INFINITY" or "+INFINITY" => [$"migration_threshold={ThresholdMax}"],
            _ when int.TryParse(failures, NumberStyles.None, CultureInfo.InvariantCulture, out var count) =>
            [
                $"migration_threshold={Math.Min(count, ThresholdMax)}",
            ],
            _ => [],
        };

    /// <summary>The agent finds a missing interface or netmask by the routes. drcm does the same for a row without
    /// an interface.</summary>
    private string[] Address(CibElement primitive)
    {
        var written = Take(primitive, "ip") is { Length: > 0 } ip ? ip : Take(primitive, "ipv6addr");
        var address = written.Split('/')[0];
        var netmask = written.Split('/') is [_, var prefix] ? prefix : Take(primitive, "cidr_netmask");
        if (netmask.Length == 0 && Addresses.IsLinkLocal(address))
            netmask = "64";
        var device = Take(primitive, "nic");
        if (device.Length == 0)
            return [netmask.Length == 0 ? address : $"{address}/{netmask}"];
        if (netmask.Length == 0)
        {
            cluster.Leave(
                $"{primitive.Id}: it has no cidr_netmask, so each node takes netmask and interface from its own "
                    + $"address in that network; if that is not on {device}, write both into [CM_IPADDRS]"
            );
            return [address];
        }
        var label = Take(primitive, "iflabel");
        if (label.Length > 0 && !device.Contains(':', StringComparison.Ordinal))
            device += $":{label}";
        var isV6 = address.Contains(':', StringComparison.Ordinal);
        return [address, netmask, device, $"{Scripts}/{(isV6 ? "ipv6addr.sh" : "ipv4addr.sh")}"];
    }

    private static string Take(CibElement primitive, string parameter) => primitive.Take(Parameters, parameter) ?? "";

    /// <summary>Exclusive services are told apart by this name, and an agent may serve several of them.</summary>
    private string ServiceName(CibElement primitive) =>
        _names.Add(primitive["type"]) ? primitive["type"] : $"{primitive["type"]}-{primitive.Id}";

    /// <summary>The agent does not know the sources of DRBD resources.</summary>
    private static string Mounter(CibElement primitive)
    {
        if (DiskSource.ResourceOf(Peek(primitive, "device")) is null)
            return Agent(primitive);
        var (type, options) = (Take(primitive, "fstype"), Take(primitive, "options"));
        // The agent ends the users of a file system, unless it is told not to.
        var killsUsers = Take(primitive, "force_unmount").ToUpperInvariant() is not ("FALSE" or "NO" or "OFF" or "0");
        return $"{Scripts}/nfs.sh --type {(type.Length > 0 ? type : "auto")}"
            + (options.Length > 0 ? $" --options {ShellWords.Quoted(options)}" : "")
            + (killsUsers ? $" {DiskSource.KillUsers}" : "");
    }

    private static string Agent(CibElement primitive)
    {
        var values = primitive
            .Pairs(Parameters)
            .Where(p => !p.IsTouched)
            .Select(p => (Name: p["name"], Value: p["value"]));
        var monitor = Operations(primitive).FirstOrDefault(o => o["name"] == "monitor");
        if (monitor?.Take(Parameters, Level) is { } level)
            values = values.Append((Level, level));
        var words = values
            .OrderBy(v => v.Name, StringComparer.Ordinal)
            .Select(v => $"{v.Name}={ShellWords.Quoted(v.Value)}")
            .ToArray();
        foreach (var pair in primitive.Pairs(Parameters))
            pair.Done();
        return string.Join(' ', words.Prepend($"ocf:{primitive["provider"]}:{primitive["type"]}"));
    }

    private static IEnumerable<CibElement> Operations(CibElement primitive) =>
        primitive.Children.Where(c => c.Name == "operations").SelectMany(o => o.Children).Where(o => o.Name == "op");

    /// <summary>Timeouts and migration threshold, if Pacemaker's configuration sets them.</summary>
    private IEnumerable<string> Limits(CibElement primitive, ResourceKind kind)
    {
        var operations = Operations(primitive).ToArray();
        var monitor = Array.Find(operations, o => o["name"] == "monitor");
        foreach (var operation in operations.Where(o => o == monitor || o["name"] != "monitor"))
            Settle(operation);
        if (monitor is not null && Duration.Seconds(monitor["interval"]) is { } interval)
        {
            monitor.Use("interval");
            cluster.Monitors[kind] = Math.Min(interval, cluster.Monitors.GetValueOrDefault(kind, interval));
        }
        foreach (var action in (string[])["start", "stop", "monitor"])
        {
            var operation = action == "monitor" ? monitor : Array.Find(operations, o => o["name"] == action);
            var seconds = Duration.Seconds(operation?["timeout"] ?? "");
            if (seconds is not null)
                operation!.Use("timeout");
            if ((seconds ?? defaults.Timeout) is { } limit)
                yield return $"{action}_timeout={limit}";
        }
        var threshold = primitive.Take(PacemakerDefaults.Meta, "migration-threshold");
        foreach (var option in Threshold(threshold))
            yield return option;
    }

    /// <summary>Marks what an operation says that drcm does as well. A second monitor is not asked, because drcm has
    /// one.</summary>
    private static void Settle(CibElement operation)
    {
        operation.Use("name");
        // Clones are promoted and notified, and running guests migrate. A single resource needs no time for that.
        if (operation["name"] is not ("start" or "stop" or "monitor"))
            operation.Use("timeout");
        if (operation["name"] != "monitor")
            operation.Use("interval");
        if (operation["on-fail"] == (operation["name"] == "stop" ? "fence" : "restart"))
            operation.Use("on-fail");
    }
}
