namespace Drcm.StateMachine.Configuration.Model;

/// <summary>Finds addresses, interfaces, units, accounts and programs that cm.cfg names and this host lacks. Scripts
/// are checked by the kinds of resources.</summary>
internal static class HostNames
{
    /// <param name="here">The node of this host; null if it is not known.</param>
    public static IEnumerable<Diagnostic> Check(
        ClusterDefinition definition,
        NodeDefinition? here,
        SourceMap sources,
        IHostFacts host
    )
    {
        var hasUser = HostAccounts.Of(host);
        var interfaces = new HashSet<string>(StringComparer.Ordinal);
        var networks = new Lazy<HostNetwork[]>(() => [.. IpAddressDefinition.NetworksOf(host)]);
        var units = new ServiceUnits(definition, host);
        foreach (var resource in definition.Resources.Where(r => here is null || ReleaseRules.MayRun(here, r.Id)))
        {
            if (resource is ServiceDefinition service && units.FaultOf(service) is var (what, remedy, isFatal))
                yield return Diagnostic.Warning(sources.Of(resource.Id, "service_name"), what, remedy) with
                {
                    Prevents = isFatal ? resource.Id : null,
                };
            if (resource is IpAddressDefinition { IsAuto: true } auto)
            {
                if (auto.FaultIn(networks.Value) is not { } fault)
                    continue;
                yield return Diagnostic.Warning(sources.Of(resource.Id, "address"), fault.What, fault.Remedy) with
                {
                    Prevents = resource.Id,
                    IsWatched = auto.In(networks.Value) is null,
                };
                continue;
            }
            // One warning is enough for each interface, because hundreds of addresses may share it.
            if (
                resource is IpAddressDefinition ip
                && !ip.Devices.Any(host.HasInterface)
                && interfaces.Add(ip.BareInterface)
            )
            {
                yield return Diagnostic.Warning(
                    sources.Of(resource.Id, "interface"),
                    $"this host has no interface {ip.BareInterface}",
                    InterfaceRemedy(ip, host)
                ) with
                {
                    Prevents = resource.Id,
                    IsWatched = true,
                };
            }
            if (resource is not ApplicationDefinition application)
                continue;
            foreach (var warning in CheckApplication(application, hasUser, sources, host))
                yield return warning;
        }
    }

    private static IEnumerable<Diagnostic> CheckApplication(
        ApplicationDefinition application,
        Func<string, bool> hasUser,
        SourceMap sources,
        IHostFacts host
    )
    {
        if (!hasUser(application.User))
            yield return Diagnostic.Warning(
                sources.Of(application.Id, "user:group"),
                $"this host has no user {application.User}",
                $"useradd {ShellWords.Quoted(application.User)}, or correct the name"
            ) with
            {
                Prevents = application.Id,
            };
        // A path with a blank that is not quoted has its own finding.
        if (
            ScriptWords.First(application.StartProgram) is ['/', ..] program
            && host.Stat(program) is null
            && host.Stat(application.StartProgram) is null
        )
            yield return Diagnostic.Warning(
                sources.Of(application.Id, "start_program"),
                $"this host has no {program}, which starts {application.Id}",
                "install it, or correct the path"
            ) with
            {
                Prevents = application.Id,
                Missing = program,
            };
    }

    /// <summary>Addresses in <c>keep_alive_ip</c> that this host lacks. The daemon listens on those that exist, and
    /// does not start if there are none.</summary>
    public static IEnumerable<Diagnostic> MissingAddresses(NodeDefinition here, SourceMap sources, IHostFacts host) =>
        from address in here.KeepAliveAddresses
        where
            !host.Addresses.IsEmpty
            && !here.IsBehindNat
            && !IPAddress.IsLoopback(IPAddress.Parse(address))
            && !host.Addresses.Any(a => a.Address == address)
            && UnusableAddress.Reason(address) is null
        let at = sources.Of(here.Id, "keep_alive_ip")
        let what = $"{address}, keep_alive_ip of {here.Id}, is on no interface of this host"
        select host.IsContainer && !host.Addresses.Any(a => here.KeepAliveAddresses.Contains(a.Address))
            ? Diagnostic.Error(at, what, ConfigDefaults.FixedAddress)
            : Diagnostic.Warning(at, what, "write an address that ip address lists here, or add it to an interface");

    /// <summary>Remedy for a name copied from <c>ip address</c>, which appends the other end of a link, and for other
    /// common mistakes.</summary>
    private static string InterfaceRemedy(IpAddressDefinition ip, IHostFacts host)
    {
        string[] words = ip.BareInterface.Split([' ', '\t', ','], StringSplitOptions.RemoveEmptyEntries);
        if (words.Length > 1)
            return $"separate names by |: '{string.Join('|', words)}'";
        var meant = ip.BareInterface.Split('@')[0].ToLowerInvariant();
        return
            meant != ip.BareInterface
            && (ip.BareInterface.Contains('@', StringComparison.Ordinal) || host.HasInterface(meant))
            ? $"write {meant}"
            : "write a name that ip -br link lists, or create the interface";
    }
}

/// <summary>Knows the accounts of a host, if its own files list all of them.</summary>
internal static class HostAccounts
{
    private const string Accounts = "/etc/passwd";
    private const string Sources = "/etc/nsswitch.conf";

    /// <returns>False only if there is no such account.</returns>
    public static Func<string, bool> Of(IHostFacts host)
    {
        var source = host.Read(Sources)
            ?.Split('\n')
            .FirstOrDefault(l => l.StartsWith("passwd:", StringComparison.Ordinal))
            ?? "";
        // A directory service may have more accounts than the files.
        if (
            source
                .Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
                .Skip(1)
                .Any(s => s is not ("files" or "compat" or "systemd"))
        )
            return _ => true;
        var names = host.Read(Accounts)?.Split('\n').Select(l => l.Split(':')[0]).ToHashSet(StringComparer.Ordinal);
        return name => names?.Contains(name) != false;
    }
}
