using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Addresses;
using Drcm.Node.Resources.Announcements;
using Drcm.Node.Resources.Crontabs;
using Drcm.Node.Spool.Storage;
using Drcm.Node.Startup;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Integration.Tests.Node.Host.Scripts;

/// <summary>Resources and calls with the values that most tests do not care about.</summary>
internal static class Sample
{
    internal static readonly ScriptContext Context = new(new NodeId("node-a"), new LogIndex(7), "home node is healthy");

    /// <summary>The built-in work of a daemon for each kind of resource.</summary>
    internal static Func<ResourceDefinition, ResourceWork> Works(
        string runDir,
        StartedGroups groups,
        Func<IpAddressDefinition, string?>? takeRemoval = null
    ) => Works(Place(runDir), groups, takeRemoval);

    internal static Func<ResourceDefinition, ResourceWork> Works(
        CrontabPlace crontabs,
        StartedGroups groups,
        Func<IpAddressDefinition, string?>? takeRemoval = null
    ) =>
        new ResourceWorks(crontabs, new AddressHolder(new NeighbourProbe()), new AddressAnnouncer(), groups)
        {
            TakeRemoval = takeRemoval ?? (_ => null),
        }.Of;

    internal static CrontabPlace Place(string runDir) => new(runDir, isGuarded: false, TimeProvider.System);

    internal static ScriptCall Shell(string text, TimeSpan? timeout = null) =>
        new()
        {
            Resource = new ResourceId(ResourceKind.Service, "web"),
            Action = ScriptAction.Start,
            Context = Context,
            Words = ["/bin/sh", "-c", text],
            Timeout = timeout ?? TimeSpan.FromMinutes(5),
        };

    internal static IpAddressDefinition Ip(string address, string netmask, string device, string script = "ip.sh") =>
        new()
        {
            Id = new ResourceId(ResourceKind.Ip, "web1"),
            IsExclusive = true,
            StartTimeout = TimeSpan.FromSeconds(10),
            StopTimeout = TimeSpan.FromSeconds(11),
            MonitorTimeout = TimeSpan.FromSeconds(12),
            MigrationThreshold = 3,
            Failback = FailbackPolicy.Auto,
            Probe = ProbeKind.BuiltIn,
            Address = address,
            Netmask = netmask,
            Interface = device,
            Script = script,
        };

    internal static CrontabDefinition Cron(string template, string location, string script = "crontab.sh") =>
        new()
        {
            Id = new ResourceId(ResourceKind.Cron, "apps"),
            IsExclusive = true,
            StartTimeout = TimeSpan.FromSeconds(10),
            StopTimeout = TimeSpan.FromSeconds(11),
            MonitorTimeout = TimeSpan.FromSeconds(12),
            MigrationThreshold = 3,
            Failback = FailbackPolicy.Auto,
            Probe = ProbeKind.BuiltIn,
            TemplateFile = template,
            InstallLocation = location,
            Script = script,
        };

    internal static FilesystemDefinition Filesystem(string source, string target, string script = "nfs.sh") =>
        new()
        {
            Id = new ResourceId(ResourceKind.Filesystem, "data"),
            IsExclusive = false,
            StartTimeout = TimeSpan.FromSeconds(10),
            StopTimeout = TimeSpan.FromSeconds(11),
            MonitorTimeout = TimeSpan.FromSeconds(12),
            MigrationThreshold = 3,
            Failback = FailbackPolicy.Auto,
            Probe = ProbeKind.BuiltIn,
            Source = source,
            Target = target,
            Script = script,
        };

    internal static ServiceDefinition Service(string name, string script) =>
        new()
        {
            Id = new ResourceId(ResourceKind.Service, "web"),
            IsExclusive = false,
            StartTimeout = TimeSpan.FromSeconds(10),
            StopTimeout = TimeSpan.FromSeconds(11),
            MonitorTimeout = TimeSpan.FromSeconds(12),
            MigrationThreshold = 3,
            Failback = FailbackPolicy.Auto,
            Probe = ProbeKind.BuiltIn,
            ServiceName = name,
            Script = script,
        };

    internal static ApplicationDefinition Application(
        string user,
        string group,
        string start,
        string stop = "true",
        string ensure = ""
    ) =>
        new()
        {
            Id = new ResourceId(ResourceKind.Application, "ldm"),
            IsExclusive = false,
            StartTimeout = TimeSpan.FromSeconds(10),
            StopTimeout = TimeSpan.FromSeconds(11),
            MonitorTimeout = TimeSpan.FromSeconds(12),
            MigrationThreshold = 3,
            Failback = FailbackPolicy.Auto,
            Probe = ProbeKind.BuiltIn,
            User = user,
            Group = group,
            StartProgram = start,
            StopProgram = stop,
            EnsureScript = ensure,
        };
}
