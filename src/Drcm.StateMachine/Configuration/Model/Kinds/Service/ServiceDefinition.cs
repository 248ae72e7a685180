namespace Drcm.StateMachine.Configuration.Model;

public sealed record ServiceDefinition : ScriptedDefinition
{
    internal static KindLayout Layout =>
        new()
        {
            Kind = ResourceKind.Service,
            Level = FeatureLevel.First,
            Word = "service",
            LogFile = "service_resource.log",
            StartOrder = 3,
            Section = "CM_SERVICES",
            HomeKey = "node_services",
            BackupKey = "node_backup_services",
            CheckKey = "services_check",
            CheckInterval = TimeSpan.FromSeconds(30),
            Fields = ["nickname", "service_name", "resource_script"],
            Remark = "A service. service_name: its systemd unit, or the first argument of a script of your own.",
            IsKeptBy = n => n.KeepServices,
            Read = (id, v) =>
                new ServiceDefinition
                {
                    Id = id,
                    ServiceName = v[1],
                    Script = v[2],
                },
            Example = "web, httpd, /etc/drcm/resources/service.sh",
            StandIn = s => [s.Name, s.Script],
        };

    public required string ServiceName { get; init; }

    /// <summary>The command that stops the service by hand. An OCF agent needs more settings than one line can
    /// show.</summary>
    public override string StopCommand =>
        Agent is not null ? $"stop {ServiceName}"
        : ScriptWords.First(Script).EndsWith("/service.sh", StringComparison.Ordinal) ? $"systemctl stop {ServiceName}"
        : $"{Secrets.Shown(Script)} {ServiceName} {ScriptAction.Stop.Word()}";

    /// <summary>The same for <c>nginx</c> and <c>nginx.service</c>.</summary>
    public override string Identity => $"service:{Unit ?? ServiceName}";

    /// <summary>The systemd unit as people write it; null if an OCF agent runs the service.</summary>
    public string? Unit => Agent is null ? HostUnit.Bare(ServiceName) : null;

    /// <summary>True if two names mean one unit, as <c>nginx</c> and <c>nginx.service</c> do.</summary>
    public static bool IsSameUnit(string one, string other) => HostUnit.Bare(one) == HostUnit.Bare(other);

    internal override string IdentityAt(int level) => level < FeatureLevel.Third ? $"service:{ServiceName}" : Identity;

    public override string Summary => ServiceName;

    internal override ImmutableArray<string> Columns => [Id.Nickname, ServiceName, Script];

    private protected override ScriptLine OwnScriptFor(ScriptAction action) => new(Script, ServiceName, action.Word());

    public override bool IsAnotherThan(ResourceDefinition row) => Identity != row.Identity;

    internal override IEnumerable<(string Text, string Why)> HostLines(IHostFacts host) =>
        (host.ShowUnit(ServiceName) ?? "")
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(l =>
                (l, $"{l[..Math.Max(0, l.IndexOf('=', StringComparison.Ordinal))]} of the unit {ServiceName}")
            );
}

/// <summary>What drcm does with a service that was started without drcm on a node that it is not assigned to.</summary>
public enum ForeignPolicy
{
    /// <summary>drcm reports it by an event, an alert and a line in the status. Meanwhile, no other node starts the
    /// service.</summary>
    Report,

    /// <summary>drcm reports it in the same way, and stops it.</summary>
    Stop,

    /// <summary>drcm does not look for it, because it is meant to run there.</summary>
    Ignore,
}
