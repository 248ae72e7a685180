using System.Text.Json;
using Drcm.Node.Loop;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Xunit;

namespace Drcm.Property.Tests.Project.Interfaces;

/// <summary>The bytes of each request, as earlier releases send and read them. A row never changes.</summary>
public sealed class RequestBytesTests
{
    /// <summary>The fields that every request has after its command, in their order, with their defaults.</summary>
    private const string Defaults =
        "after=0 follow=false last=null since=null node=null resource=null file=null "
        + "reason=null name=null at=null until=null type=null words=null sync=null push=null disk=null";

    private const string Sync =
        "{'name':'www','dry_run':false,'overwrite':false,'primary':'','backup':'','token':0,"
        + "'sets_aside':false,'directory':'','user':'','new_list':false,'rules':''}";

    private static readonly DateTimeOffset Now = new(2027, 1, 2, 3, 4, 5, TimeSpan.Zero),
        Later = Now.AddHours(1);
    private static readonly RequestEnd End = new(Later, Now);
    private static readonly DiskOrder Order = new("run", DiskStep.Look, new("r0", "ext4", 9, 0, 7789, []));
    private static readonly JobMark Job = new("title", new("n1"), new(7));
    private static readonly SlotId Slot = new(new ResourceId(ResourceKind.Filesystem, "a"), new NodeId("n1"));

    /// <summary>Each request, with its command and the fields that differ from the defaults.</summary>
    private static readonly (ControlRequest Request, string Fields)[] Rows =
    [
        (new StatusRequest(), "status"),
        (new PingRequest(), "ping"),
        (new NetworksRequest(), "networks"),
        (new TargetCheckRequest(), "target_check"),
        (new TimingRequest(Now), "timing since=NOW"),
        (new LogsRequest(["ip:a"], "n1", Now, 20), "logs last=20 since=NOW node='n1' words=['ip:a']"),
        (new VersionRequest(), "version"),
        (new StateRequest(), "state"),
        (new EventsRequest(), "events"),
        (
            new EventsRequest(7, true, 20, Now, Later, "n1", "group:g", "node", ["ip:a"]),
            "events after=7 follow=true last=20 since=NOW until=LATER node='n1' resource='group:g' type='node' "
                + "words=['ip:a']"
        ),
        (new WhyRequest("web", Now), "why name='web' at=NOW"),
        (new AuditReportRequest(["--since", "24h"]), "audit_report words=['--since','24h']"),
        (new AuditVerifyRequest(), "audit_verify"),
        (new AuditRebuildRequest(), "audit_rebuild"),
        (new ForecastRequest(new NodeActivateRequest("n1")), "forecast type='node_activate' node='n1'"),
        (
            new ForecastRequest(new NodeStandbyRequest("n1") { End = End }),
            "forecast type='node_standby_until' node='n1' at=NOW until=LATER"
        ),
        (new ConfigApplyRequest("text", 7, "n1"), "config_apply file='text' after=7 node='n1'"),
        (new ConfigPreviewRequest("text"), "config_preview file='text'"),
        (new ConfigFilesRequest("text"), "config_files file='text'"),
        (new ConfigFilesPreviewRequest("text"), "config_files_preview file='text'"),
        (new ClusterStopRequest(), "cluster_stop"),
        (new ClusterStartRequest(), "cluster_start"),
        (new RecoveryPreviewRequest(), "cluster_recovery"),
        (new ClusterRecoverRequest(["n2"], "fire"), "cluster_recover words=['n2'] reason='fire'"),
        (new MaintenanceOnRequest(), "maintenance_on"),
        (new MaintenanceOnRequest { End = new(Later) }, "maintenance_on_until until=LATER"),
        (new MaintenanceOnRequest { AwaitsMoves = true }, "maintenance_on awaits_moves=true"),
        (
            new PartMaintenanceOnRequest(["n1"]) { AwaitsMoves = true },
            "maintenance_part_on words=['n1'] awaits_moves=true"
        ),
        (new MaintenanceOffRequest(), "maintenance_off"),
        (new PartMaintenanceOnRequest(["n1"]), "maintenance_part_on words=['n1']"),
        (
            new PartMaintenanceOnRequest(["n1"]) { End = End },
            "maintenance_part_on_until words=['n1'] at=NOW until=LATER"
        ),
        (new PartMaintenanceOffRequest(["n1"]), "maintenance_part_off words=['n1']"),
        (new RotateKeyRequest(), "rotate_key"),
        (new KeyProgressRequest(), "key_progress"),
        (new NodeStandbyRequest("n1", AcceptsGap: true), "node_standby node='n1' accepts_gap=true"),
        (new NodeStandbyRequest("n1") { End = End }, "node_standby_until node='n1' at=NOW until=LATER"),
        (new NodeActivateRequest("n1"), "node_activate node='n1'"),
        (new ConfirmDownRequest("n1", "off"), "node_confirm_down node='n1' reason='off'"),
        (new NodeInviteRequest(Now, Later), "node_invite at=NOW until=LATER"),
        (new NodeDismissRequest("n1", "text"), "node_dismiss node='n1' file='text'"),
        (
            new JoinReportRequest("n1", JoinNews.Admitted, "host", "text"),
            "join_report node='n1' name='host' type='Admitted' words=['text']"
        ),
        (new ResourceMoveRequest("ip:a@n1", "n2", true), "resource_move resource='ip:a@n1' node='n2' accepts_gap=true"),
        (
            new ResourceMoveRequest("ip:a@n1", "n2") { End = End },
            "resource_move_until resource='ip:a@n1' node='n2' at=NOW until=LATER"
        ),
        (new ResourceClearRequest("ip:a@n1"), "resource_clear resource='ip:a@n1'"),
        (new ResourceStopRequest("ip:a@n1"), "resource_stop resource='ip:a@n1'"),
        (new ResourceStopRequest("ip:a@n1") { End = End }, "resource_stop_until resource='ip:a@n1' at=NOW until=LATER"),
        (new ResourceStartRequest("ip:a@n1"), "resource_start resource='ip:a@n1'"),
        (new ResourceRestartRequest("ip:a"), "resource_restart resource='ip:a'"),
        (new ResourceStoppedRequest("ip:a", "n1"), "resource_stopped resource='ip:a' node='n1'"),
        (new ResourceStopByNewRowRequest("ip:a", "n1"), "resource_stop_by_new_row resource='ip:a' node='n1'"),
        (new AlertsTestRequest("mail"), "alerts_test name='mail'"),
        (new AlertsSilenceRequest("all", Later, "work"), "alerts_silence name='all' until=LATER reason='work'"),
        (
            new AlertsDeliveredRequest("n1", "mail", 7, "sent", "text"),
            "alerts_delivered node='n1' name='mail' after=7 type='sent' reason='text'"
        ),
        (new SyncStatusRequest(new("www")), "sync_status sync=SYNC"),
        (new SyncRunRequest(new("www")), "sync_run sync=SYNC"),
        (new SyncBeginRequest(new("www")), "sync_begin sync=SYNC"),
        (new SyncPushRequest(new("www")), "sync_push sync=SYNC"),
        (new AsideRestoreRequest(new("www")), "aside_restore sync=SYNC"),
        (new SyncEndRequest(new("www")), "sync_end sync=SYNC"),
        (
            new SyncReportRequest(new("www", "s", 7, "n1", "n2", true, "")),
            "sync_report "
                + "push={'name':'www','slot':'s','token':7,'from':'n1','to':'n2','is_complete':true,'detail':''}"
        ),
        (
            new DataReportRequest("n1", new(Removed: new("/a", "rm"))),
            "data_report node='n1' data={'set_aside':null,'removed':{'path':'/a','how':'rm'},'replaced':null}"
        ),
        (new AsideRemoveRequest("n1", "/a"), "aside_remove node='n1' file='/a'"),
        (new DiskFenceRequest("r0", "host"), "disk_fence name='r0' node='host'"),
        (new DiskAcceptLossRequest("r0", "n1"), "disk_accept_loss name='r0' node='n1'"),
        (new DiskInitRequest("n1", Order), "disk_init node='n1' disk=ORDER"),
        (
            new DiskReportRequest(new(DiskNews.Guarded, "r0", new("n2"), Slot, new(7))),
            "disk_report name='r0' node='n2' resource='filesystem:a@n1' after=7 type='guarded'"
        ),
        (new PostgresPreviewRequest("shop"), "postgres_preview name='shop'"),
        (new PostgresInitRequest("shop"), "postgres_init name='shop'"),
        (new PostgresCreatePreviewRequest("shop"), "postgres_create_preview name='shop'"),
        (new PostgresCreateRequest("shop"), "postgres_create name='shop'"),
        (new PostgresRestartRequest("shop"), "postgres_restart name='shop'"),
        (new PostgresAcceptLossRequest("shop", "n1"), "postgres_accept_loss name='shop' node='n1'"),
        (new PostgresOtherDataRequest("shop", "n1"), "postgres_other_data name='shop' node='n1'"),
        (new PostgresOtherDataRequest(ConfigText: "text"), "postgres_other_data file='text'"),
        (
            new PostgresAgreeRequest("shop", "n1", "d", "reinit"),
            "postgres_agree name='shop' node='n1' words=['d'] type='reinit'"
        ),
        (new PostgresBeginRequest("shop", "n1", "c", 3), "postgres_begin name='shop' node='n1' words=['c','3']"),
        (new PostgresDeletedRequest("shop", "n1", "/a"), "postgres_deleted name='shop' node='n1' words=['/a']"),
        (new PostgresSetAsideRequest("shop", "n1", "why"), "postgres_set_aside name='shop' node='n1' words=['why']"),
        (new SwitchoverRequest("db", "n2"), "database_job resource='db' type='switchover' node='n2'"),
        (new SwitchoverRequest("db", null) { IsDryRun = true }, "database_job_plan resource='db' type='switchover'"),
        (new ServerJobRequest("db", "reinit", "n2"), "database_job resource='db' type='reinit' node='n2'"),
        (
            new RestoreRequest("db", "restore_rehearse", null, null)
            {
                Options = new()
                {
                    Lsn = "0/1",
                    Xid = "7",
                    Point = "a=b",
                    Backup = "F",
                    Repository = "2",
                },
            },
            "database_job resource='db' type='restore_rehearse' "
                + "words=['lsn=0/1','xid=7','point=a=b','backup=F','repo=2']"
        ),
        (
            new RestoreRequest("db", "restore", null, null)
            {
                Options = new() { Unchecked = "a", IsInspected = true },
            },
            "database_job resource='db' type='restore' words=['unchecked=a','inspected=yes']"
        ),
        (
            new DatabaseRehearsedRequest(new("shop", new("n1"), true, 12, "good")),
            "database_rehearsed name='shop' node='n1' type='passed' last=12 reason='good'"
        ),
        (new RestoreRequest("db", "restore", Now, null), "database_job resource='db' type='restore' at=NOW"),
        (
            new RestoreRequest("db", "restore_use", null, "/a"),
            "database_job resource='db' type='restore_use' file='/a'"
        ),
        (new UpgradeRequest("db", "upgrade_check", "18"), "database_job resource='db' type='upgrade_check' name='18'"),
        (new JobStopRequest("s", Job, End), "job_stop resource='s' name='title' node='n1' after=7 at=NOW until=LATER"),
        (new JobStartRequest("s", Job), "job_start resource='s' name='title' node='n1' after=7"),
        (
            new DatabaseRestoredRequest("shop", "n1", "c", new(3, 99), "/a"),
            "database_restored name='shop' node='n1' after=99 words=['c','3','/a']"
        ),
        (
            new DatabaseUpgradedRequest("shop", "n1", "c", 99, 7, "text"),
            "database_upgraded name='shop' node='n1' after=7 file='text' words=['c','99']"
        ),
        (new UnknownRequest("later"), "later"),
    ];

    [Fact]
    public void Write_EachRequest_HasTheBytesOfEarlierReleases() =>
        Assert.All(Rows, row => Assert.Equal(Json(row.Fields), Write(row.Request)));

    [Fact]
    public void Read_BytesOfEarlierReleases_GiveTheSameRecord() => Assert.All(Rows, row =>
        {
            var read = Read(row.Fields);

            Assert.IsType(row.Request.GetType(), read);
            Assert.Equal(Json(row.Fields), Write(read with { Received = null }));
        });

    [Fact]
    public void Rows_EachTypeOfRequest_HasOne() =>
        Assert.Empty(
            typeof(ControlRequest)
                .Assembly.GetTypes()
                .Where(t => t.IsSealed && t.IsSubclassOf(typeof(ControlRequest)))
                .Except(Rows.Select(row => row.Request.GetType()).Append(typeof(IncompleteRequest)))
        );

    [Theory]
    [InlineData("node_standby node='n1' reason='new' until=LATER")]
    [InlineData("forecast type='later' name='a' words=['b']")]
    [InlineData("forecast type='node_standby_until' node='n1'")]
    public void Forward_FieldsThatThisReleaseDoesNotUse_ReachTheLeader(string fields)
    {
        var forwarded = new ForwardedCommand("operator:ann", Read(fields));

        Assert.Equal(
            $"{{\"actor\":\"operator:ann\",\"request\":{Json(fields)}}}",
            JsonSerializer.Serialize(forwarded, ControlJson.Default.ForwardedCommand)
        );
    }

    [Theory]
    [InlineData("null")]
    [InlineData("7")]
    [InlineData("{}")]
    public void Forward_NoRequest_CannotBeRead(string request) =>
        Assert.Throws<JsonException>(() =>
            JsonSerializer.Deserialize(
                $"{{\"actor\":\"a\",\"request\":{request}}}",
                ControlJson.Default.ForwardedCommand
            )
        );

    [Theory]
    [InlineData("later", "this daemon knows no command 'later'")]
    [InlineData("status", "this daemon knows no command 'status'")]
    [InlineData("node_standby", "there is no node in the request")]
    [InlineData("node_standby_until node='n1'", "there is no end in the request")]
    [InlineData("resource_move_until resource='ip:a@n1' until=LATER", "no node is named")]
    [InlineData("postgres_begin name='shop' node='n1' words=['c']", "there is no database")]
    [InlineData("job_stop resource='ip:a@n1' name='title' node='n1'", "there is no job")]
    [InlineData("join_report node='n1' type='Later'", "this is not a report of a join")]
    [InlineData("disk_report", "there is no disk in the report")]
    public void Read_UnknownOrIncomplete_IsRefusedWithTheReason(string fields, string why)
    {
        var (command, whyNot) = OperatorCommands.Read("operator:ann", Read(fields));

        Assert.Null(command);
        Assert.StartsWith(why, Assert.Single(whyNot), StringComparison.Ordinal);
    }

    private static string Write(ControlRequest request) =>
        JsonSerializer.Serialize(request, ControlJson.Default.ControlRequest);

    private static ControlRequest Read(string fields) =>
        JsonSerializer.Deserialize(Json(fields), ControlJson.Default.ControlRequest)!;

    /// <summary>The line on the socket, made without the code under test.</summary>
    private static string Json(string fields)
    {
        var words = fields.Split(' ');
        var pairs = Defaults
            .Split(' ')
            .Concat(words[1..])
            .Select(word => word.Split('=', 2))
            .GroupBy(pair => pair[0], pair => pair[1], StringComparer.Ordinal)
            .Select(values => $"'{values.Key}':{Value(values.Last())}");
        return $"{{'protocol':1,'command':'{words[0]}',{string.Join(',', pairs)}}}".Replace('\'', '"');
    }

    private static string Value(string word) =>
        word switch
        {
            "NOW" => "'2027-01-02T03:04:05+00:00'",
            "LATER" => "'2027-01-02T04:04:05+00:00'",
            "SYNC" => Sync,
            "ORDER" => JsonSerializer.Serialize(Order, ControlJson.Default.DiskOrder),
            _ => word,
        };
}
