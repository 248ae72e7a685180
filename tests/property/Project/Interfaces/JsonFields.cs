using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Drcm.Cli;
using Drcm.Cli.Changing.Auth;
using Drcm.Cli.Changing.Drills;
using Drcm.Cli.Configuration;
using Drcm.Cli.Configuration.Agents;
using Drcm.Cli.Demo;
using Drcm.Cli.Help;
using Drcm.Cli.Migration.Import.Common;
using Drcm.Node;
using Drcm.Node.History.AuditTool;
using Drcm.Node.History.LogTool;
using Drcm.Node.Replicas.Directories;
using Drcm.Node.Resources.Checks;
using Drcm.Node.Service.Databases;
using Drcm.Node.Service.Http;
using Drcm.Node.Service.Postgres;
using Drcm.Node.Service.Rotation;
using Drcm.Node.Service.Support;
using Drcm.StateMachine;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Postgres;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Property.Tests.Project.Interfaces;

/// <summary>Every field of every JSON text: its path and its type. For a field with a closed set of words, also each
/// word.</summary>
internal static class JsonFields
{
    /// <summary>Where each JSON text is used. A test fails if a command of <c>drcm</c> with <c>--json</c> is missing
    /// here, or a serialised type.</summary>
    public static (string Where, JsonTypeInfo Form)[] Forms { get; } =
    [
        ("drcm agents list", AgentsJson.Default.AgentList),
        ("drcm agents show", AgentsJson.Default.AgentReport),
        ("drcm alerts list", ControlJson.Default.AlertsStatus),
        ("drcm alerts silence", ControlJson.Default.CommandAnswer),
        ("drcm alerts test", ControlJson.Default.CommandAnswer),
        ("drcm aside list", ControlJson.Default.SetAsideLine),
        ("drcm aside remove", ControlJson.Default.CommandAnswer),
        ("drcm audit", AuditJson.Default.AuditJsonReport),
        ("drcm audit --at", AuditJson.Default.AuditJsonAt),
        ("drcm audit --outages", AuditJson.Default.AuditJsonOutages),
        ("drcm audit --owners", AuditJson.Default.AuditJsonOwners),
        ("drcm audit rebuild", ControlJson.Default.AuditAnswer),
        ("drcm audit verify", ControlJson.Default.AuditAnswer),
        ("drcm auth init", AuthJson.Default.AuthReport),
        ("drcm auth rotate", ControlJson.Default.KeyProgress),
        ("drcm auth show", AuthJson.Default.AuthReport),
        ("drcm cluster recover", ControlJson.Default.CommandAnswer),
        ("drcm cluster recover: --dry-run", ControlJson.Default.RecoveryPlan),
        ("drcm postgres accept-loss", ControlJson.Default.CommandAnswer),
        ("drcm postgres accept-loss: --dry-run", ControlJson.Default.ForecastAnswer),
        ("drcm postgres accept-loss: --wait", ControlJson.Default.WaitedAnswer),
        ("drcm postgres cancel", ControlJson.Default.CommandAnswer),
        ("drcm postgres init: --dry-run", ControlJson.Default.PostgresPlan),
        ("drcm postgres reinit", ControlJson.Default.CommandAnswer),
        ("drcm postgres reload", ControlJson.Default.CommandAnswer),
        ("drcm postgres restart", ControlJson.Default.CommandAnswer),
        ("drcm postgres restore", ControlJson.Default.CommandAnswer),
        ("drcm postgres switchover", ControlJson.Default.CommandAnswer),
        ("drcm postgres upgrade", ControlJson.Default.CommandAnswer),
        ("drcm config apply", ControlJson.Default.CommandAnswer),
        ("drcm config edit", ControlJson.Default.CommandAnswer),
        ("drcm node remove", ControlJson.Default.WaitedAnswer),
        ("drcm config rollback", ControlJson.Default.CommandAnswer),
        ("drcm config apply: --dry-run", ControlJson.Default.ForecastAnswer),
        ("drcm config apply: --wait", ControlJson.Default.WaitedAnswer),
        ("drcm config check", ConfigJson.Default.CheckReport),
        ("drcm config show", ConfigJson.Default.ShowReport),
        ("drcm config template", ConfigJson.Default.TemplateReport),
        ("drcm config history", ConfigJson.Default.VersionList),
        ("drcm demo", DemoJson.Default.DemoResult),
        ("drcm drbd accept-loss", ControlJson.Default.CommandAnswer),
        ("drcm drill", DrillJson.Default.DrillReport),
        ("drcm events", ControlJson.Default.EventLine),
        ("drcm events tail", ControlJson.Default.EventLine),
        ("drcm import drcm", ImportJson.Default.ExistingReport),
        ("drcm import drbd-reactor", ImportJson.Default.ImportReport),
        ("drcm import heartbeat", ImportJson.Default.ImportReport),
        ("drcm import keepalived", ImportJson.Default.ImportReport),
        ("drcm import pacemaker", ImportJson.Default.ImportReport),
        ("drcm import patroni", ImportJson.Default.ImportReport),
        ("drcm import pg_auto_failover", ImportJson.Default.ImportReport),
        ("drcm import repmgr", ImportJson.Default.ImportReport),
        ("drcm log inspect: log", LogJson.Default.LogJsonReport),
        ("drcm log inspect: entries[]", LogJson.Default.LogJsonEntry),
        ("drcm log verify", LogJson.Default.LogJsonReport),
        ("drcm maintenance off", ControlJson.Default.CommandAnswer),
        ("drcm cluster stop", ControlJson.Default.CommandAnswer),
        ("drcm cluster start", ControlJson.Default.CommandAnswer),
        ("drcm maintenance on", ControlJson.Default.CommandAnswer),
        ("drcm node activate", ControlJson.Default.CommandAnswer),
        ("drcm node confirm-down", ControlJson.Default.CommandAnswer),
        ("drcm node invite", ControlJson.Default.Invitation),
        ("drcm node standby", ControlJson.Default.CommandAnswer),
        ("drcm node standby: --dry-run", ControlJson.Default.ForecastAnswer),
        ("drcm node standby: --wait", ControlJson.Default.WaitedAnswer),
        ("drcm logs", ControlJson.Default.LoggedLine),
        ("drcm ping", ControlJson.Default.PingAnswer),
        ("drcm postgres status", ControlJson.Default.DatabaseLine),
        ("drcm report", ReportJson.Default.ReportIndex),
        ("drcm resource clear", ControlJson.Default.CommandAnswer),
        ("drcm resource move", ControlJson.Default.CommandAnswer),
        ("drcm resource stop", ControlJson.Default.CommandAnswer),
        ("drcm resource start", ControlJson.Default.CommandAnswer),
        ("drcm resource restart", ControlJson.Default.CommandAnswer),
        ("drcm simulate", ControlJson.Default.ForecastAnswer),
        ("drcm timing", ControlJson.Default.TimingAdvice),
        ("drcm status: --state", ControlJson.Default.StateFile),
        ("drcm status", ControlJson.Default.ClusterStatus),
        ("drcm sync run", ControlJson.Default.SyncLine),
        ("drcm sync status", ControlJson.Default.SyncLine),
        ("drcm version", VersionJson.Default.VersionLine),
        ("drcm why", ControlJson.Default.Explanation),
        ("drcmd ask", ControlJson.Default.NodeAnswer),
        ("drcmd ready", ReadinessJson.Default.ReadinessAnswer),
        ("GET /api/v1/events", ControlJson.Default.EventLine),
        ("GET /api/v1/ownership", AuditJson.Default.AuditJsonOwners),
        ("GET /api/v1/status", ControlJson.Default.ClusterStatus),
        ("GET /healthz, /readyz", HealthJson.Default.NodeHealth),
        ("alert: webhook, exec", ControlJson.Default.AlertPayload),
        ("control socket: answer", ControlJson.Default.ControlAnswer),
        ("control socket: request", ControlJson.Default.ControlRequest),
        ("between nodes: command", ControlJson.Default.ForwardedCommand),
        ("between nodes: key answer", KeyJson.Default.KeyAnswer),
        ("between nodes: key request", KeyJson.Default.KeyRequest),
        ("between nodes: a copy's needs", ControlJson.Default.PostgresNeeds),
        ("between nodes: file", ControlJson.Default.FileOrder),
        ("between nodes: new host's answer", ControlJson.Default.GuestAnswer),
        ("between nodes: new host's request", ControlJson.Default.GuestRequest),
        ("between nodes: job answer", JobJson.Default.JobStepAnswer),
        ("between nodes: tablespace question", TablespaceJson.Default.TablespaceNeeds),
        ("between nodes: tablespace answer", TablespaceJson.Default.TablespaceAnswer),
        ("between nodes: other data question", OtherDataJson.Default.DataQuestion),
        ("between nodes: other data answer", OtherDataJson.Default.DataAnswer),
        ("between nodes: job question", JobJson.Default.JobStepRequest),
        ("between nodes: look now", VisitJson.Default.LookQuestion),
        ("between nodes: visit answer", VisitJson.Default.VisitAnswer),
        ("between nodes: visit question", VisitJson.Default.VisitQuestion),
        ("between nodes: why", ControlJson.Default.WhyAnswer),
        ("between nodes: replication answer", PushJson.Default.PeerAnswer),
        ("between nodes: replication question", PushJson.Default.PeerQuestion),
    ];

    public static IEnumerable<string> All() => Forms.SelectMany(f => Of($"{f.Where}: ", f.Form, []));

    /// <summary>Types that the programs can serialise, but that <see cref="Forms"/> does not reach.</summary>
    public static IEnumerable<string> Unlisted()
    {
        var reached = new HashSet<Type>();
        foreach (var (_, form) in Forms)
            _ = Of("", form, [], reached).Count();
        return new[] { typeof(DrcmCommand), typeof(ProductVersion), typeof(NodeId) }
            .SelectMany(t => t.Assembly.GetTypes())
            .Where(t => t.IsSubclassOf(typeof(JsonSerializerContext)))
            .SelectMany(t =>
                t.GetCustomAttributesData()
                    .Where(a => a.AttributeType == typeof(JsonSerializableAttribute))
                    .Select(a => (Type)a.ConstructorArguments[0].Value!)
            )
            .Where(t => !reached.Contains(t))
            .Select(t => t.Name);
    }

    private static IEnumerable<string> Of(string path, JsonTypeInfo form, Type[] above, HashSet<Type>? reached = null)
    {
        reached?.Add(form.Type);
        if (form.Type == typeof(ControlRequest))
            return Of(path, ControlJson.Default.WireRequest, above, reached);
        if (Nullable.GetUnderlyingType(form.Type) is { } type)
            return Of(path, form.Options.GetTypeInfo(type), above, reached);
        if (above.Contains(form.Type))
            return [];
        JsonTypeInfo Form(Type type) => form.Options.GetTypeInfo(type);
        return form.Kind switch
        {
            JsonTypeInfoKind.Object => form
                .Properties.Where(p => p.Get is not null)
                .SelectMany(p => Of(Below(path, p.Name), Form(p.PropertyType), [.. above, form.Type], reached)),
            JsonTypeInfoKind.Enumerable => Of($"{path}[]", Form(form.ElementType!), above, reached),
            JsonTypeInfoKind.Dictionary => Of($"{path}{{}}", Form(form.ElementType!), above, reached),
            _ => Values(form).Select(v => $"{path} {v}"),
        };
    }

    private static string Below(string path, string name) =>
        path.EndsWith(' ') || path.Length == 0 ? path + name : $"{path}.{name}";

    private static IEnumerable<string> Values(JsonTypeInfo form)
    {
        var type = form.Type;
        if (type.IsEnum)
            return Enum.GetValuesAsUnderlyingType(type)
                .Cast<object>()
                .Select(v => JsonSerializer.Serialize(Enum.ToObject(type, v), form));
        return
        [
            type == typeof(bool) ? "yes or no"
            : type.IsPrimitive || type == typeof(decimal) ? "number"
            : type == typeof(DateTimeOffset) ? "time"
            : "text",
        ];
    }
}
