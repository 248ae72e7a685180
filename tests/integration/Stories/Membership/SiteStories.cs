using System.Diagnostics;
using System.Text.Json;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Membership;

/// <summary>Small sites with ordinary services, run by real daemons.</summary>
[Calm]
public sealed class SiteStories : IDisposable
{
    private readonly LoopbackCluster _cluster = new();

    private readonly StandIns _host = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _cluster.Dispose();
        _host.Dispose();
    }

    /// <summary>The web server uses the file system, but no row shows that.</summary>
    [Fact]
    public async Task StandbyAndReturn_UnmountTakesLong_ServiceStartsAfterTheMount()
    {
        await StartAsync(
            $"[CM_FILESYSTEMS]\nwww, nas:/www, /var/www, {_host.Script}\n[CM_SERVICES]\nhttpd, httpd, {_host.Script}\n"
                + "[CM_OPTIONS]\nfilesystem:www, probe=script\n",
            "node_filesystems = www\nnode_services = httpd\n",
            "node_backup_filesystems = n1:www\nnode_backup_services = n1:httpd\n"
        );

        foreach (var (command, target) in new[] { ("standby", "n2"), ("activate", "n1") })
        {
            _host.Hold("_var_www");
            await DoneAsync("node", command, "n1");
            await _cluster.UntilAsync(3, $"httpd has moved to {target}", s => OwnerOf(s, "httpd") == target, Test);
            _host.Release("_var_www");
            await AllStartedAsync();
            Assert.Equal([$"{target} start _var_www", $"{target} start httpd"], _host.Done.TakeLast(2));
        }
    }

    /// <summary>An administrator stops the first member of a group to repair it, and starts it again.</summary>
    [Fact]
    public async Task Maintenance_MemberStoppedAndStartedByHand_NothingElseHappens()
    {
        await StartAsync(
            $"[CM_SERVICES]\nx, x, {_host.Script}\ny, y, {_host.Script}\n[CM_GROUPS]\ng, service:x, service:y\n",
            "node_groups = g\n",
            "node_backup_groups = n1:g\n"
        );
        await DoneAsync("maintenance", "on");
        await _cluster.UntilAsync(1, "n1 knows of the maintenance", s => s.Cluster.InMaintenance, Test);
        _host.Stop(1, "x");
        var stopped = await _cluster.UntilAsync(
            3,
            "the status shows that x is stopped",
            s => s.Slots.Any(l => l.Halted is not null),
            Test
        );
        Assert.Equal(["x"], stopped.Slots.Where(s => !s.IsRunning).Select(s => s.Nickname));
        var why = await _cluster.RunAsync(3, ["why", "service:x"], Test);
        Assert.StartsWith(
            "service:x@n1 does not run on n1: somebody has stopped it during the maintenance.",
            why.Output,
            StringComparison.Ordinal
        );

        _host.Start(1, "x");
        await DoneAsync("maintenance", "off");
        await _cluster.UntilAsync(1, "n1 knows of its end", s => !s.Cluster.InMaintenance, Test);
        var calls = _host.Asked;
        await _cluster.UntilAsync(
            1,
            "n1 monitors again",
            _ => _host.Asked.Skip(calls.Length).Contains("n1 watch x"),
            Test
        );

        Assert.Equal(["n1 start x", "n1 start y"], _host.Done);
        var status = await AllStartedAsync();
        Assert.All(status.Slots, s => Assert.Empty(s.Failures));
    }

    /// <summary>Somebody works on the database. Meanwhile, the web server on the same node crashes. The scenario
    /// <c>a_service_of_a_dead_node_waits</c> has the death of the whole node.</summary>
    [Fact]
    public async Task MaintenanceOfAPart_ItIsLeftAlone_EverythingElseIsRepaired()
    {
        await StartAsync(
            $"[CM_SERVICES]\ndb, db, {_host.Script}\nweb, web, {_host.Script}\n",
            "node_services = db, web\n",
            "node_backup_services = n1:db, n1:web\n"
        );
        await DoneAsync("maintenance", "on", "db");
        var status = await _cluster.UntilAsync(
            1,
            "n1 knows of the maintenance",
            s => s.Wishes.Any(w => w.Kind == WishKind.Maintenance),
            Test
        );
        Assert.Equal(["service:db@n1"], status.Slots.Where(s => s.MaintainedWith is not null).Select(s => s.Slot));

        _host.Stop(1, "db");
        _host.Stop(1, "web");
        await _cluster.UntilAsync(
            3,
            "db is stopped, and web runs again",
            s => s.Slots.Single(l => l.Nickname == "db").Halted is not null && _host.Runs(1, "web"),
            Test
        );

        var forecast = await _cluster.RunAsync(3, ["maintenance", "off", "db", "--dry-run"], Test);
        Assert.Matches("start +service:db +n1", forecast.Output);
        Assert.Single(_host.Done, d => d.EndsWith("start db", StringComparison.Ordinal));
        await DoneAsync("maintenance", "off", "db");
        await _cluster.UntilAsync(3, "db runs again", _ => _host.Runs(1, "db"), Test);
    }

    /// <summary>An administrator works on a node and on a service for some seconds, and ends neither by hand.</summary>
    [Fact]
    public async Task StandbyAndStopForSomeSeconds_EndByThemselves_NotBeforeTheirTime()
    {
        await StartAsync(
            $"[CM_SERVICES]\ndb, db, {_host.Script}\nweb, web, {_host.Script}\n",
            "node_services = db, web\n",
            "node_backup_services = n1:db, n1:web\n"
        );

        await DoneAsync("resource", "stop", "web", "--for", "3s");
        await DoneAsync("node", "standby", "n1", "--for", "1h");
        await _cluster.UntilAsync(3, "db has moved", s => OwnerOf(s, "db") == "n2" && _host.Runs(2, "db"), Test);
        var why = await _cluster.RunAsync(3, ["why", "service:db"], Test);
        Assert.Matches("What operators want:\n  n1 on standby: .+ since .+, until .+\n", why.Output);
        await DoneAsync("node", "standby", "n1", "--for", "2s");
        await _cluster.UntilAsync(
            3,
            "both run at home",
            s => s.Wishes.IsEmpty && _host.Runs(1, "db") && _host.Runs(1, "web"),
            Test
        );

        var events = await EventsAsync();
        foreach (var end in new[] { "node.activated", "start.requested" })
        {
            var ended = events.Last(e => e.Event == end);
            Assert.StartsWith("node:", ended.Actor, StringComparison.Ordinal);
            var until = ended.Reason.Split(" until ")[1].Split(" UTC")[0];
            Assert.True(ended.At >= DateTimeOffset.Parse($"{until}Z", CultureInfo.InvariantCulture), ended.Reason);
        }
    }

    /// <summary>Both programs are killed. Neither has an <c>ensure_script</c>, and one may start again.</summary>
    [Fact]
    public async Task ApplicationsEndByAnError_OneStartsAgain_TheStatusShowsTheOther()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, to become the user of an application");
        using var files = new TemporaryDirectory();
        var program = files.Write(
            "run",
            $"#!/bin/sh\nsetsid sh -c 'echo $$ >{files.Root}/'$1'; exec sleep 600' >/dev/null 2>&1 &\n",
            isProgram: true
        );
        await StartAsync(
            $"[CM_APPLICATIONS]\nshop, root:root, {program} shop, true\njob, root:root, {program} job, true\n"
                + "[CM_OPTIONS]\napplication:shop, restart=always\n",
            "node_applications = shop, job\n",
            "node_backup_applications = n1:shop, n1:job\n"
        );

        foreach (var name in new[] { "shop", "job" })
        {
            using var process = Process.GetProcessById(
                int.Parse(await UntilWrittenAsync(files[name]), CultureInfo.InvariantCulture)
            );
            File.Delete(files[name]);
            process.Kill();
        }

        await UntilWrittenAsync(files["shop"]);
        var status = await _cluster.UntilAsync(
            3,
            "job has ended, and shop runs",
            s =>
                s.Slots.Single(l => l.Nickname == "job").Halted is not null
                && s.Slots.Single(l => l.Nickname == "shop").IsRunning,
            Test
        );
        Assert.Contains(Health.Of(status).Sentences, s =>
            s.Contains("not started again: application:job@n1 (it has ended", StringComparison.Ordinal)
        );
        Assert.False(File.Exists(files["job"]));

        await DoneAsync("resource", "restart", "application:job");
        await UntilWrittenAsync(files["job"]);
        await _cluster.UntilAsync(3, "job runs", s => s.Slots.All(l => l.IsRunning), Test);
    }

    private static async Task<string> UntilWrittenAsync(string path)
    {
        await Wait.UntilAsync(() => new FileInfo(path) is { Exists: true, Length: > 0 }, Test);
        return (await File.ReadAllTextAsync(path, Test)).Trim();
    }

    /// <summary>The second disk cannot be mounted on any node, so the database is down. The suggested command
    /// works.</summary>
    [Fact]
    public async Task MemberFailsEverywhere_StatusIsCriticalAndNamesWhatTheOthersWaitFor()
    {
        await StartAsync(
            $"[CM_FILESYSTEMS]\nd1, /dev/sdd1, /srv/d1, {_host.Script}\nd2, /dev/sdd2, /srv/d2, {_host.Script}\n"
                + $"[CM_SERVICES]\ndb, db, {_host.Script}\n"
                + "[CM_GROUPS]\ng, filesystem:d1, filesystem:d2, service:db\n[CM_OPTIONS]\n"
                + "filesystem:d1, probe=script\nfilesystem:d2, probe=script\n",
            "node_groups = g\n",
            "node_backup_groups = n1:g\n"
        );
        _host.Break("_srv_d2");
        _host.Stop(1, "_srv_d2");

        var status = await _cluster.UntilAsync(
            3,
            "both nodes have failed to mount d2",
            s => s.Slots.Sum(l => l.Failures.Count(f => f.IsBarred)) == 2 && s.Slots.Any(l => l.WaitsFor is not null),
            Test
        );

        Assert.Equal("filesystem:d2", status.Slots.Single(s => s.Nickname == "db").WaitsFor);
        Assert.Equal(HealthLevel.Critical, Health.Of(status).Level);
        Assert.Contains(
            "1 resource not running, because filesystem:d2 has to run first: service:db@n1.",
            Health.Of(status).Sentences
        );
        Assert.Contains(Health.Of(status).Sentences, s =>
            s.EndsWith("then run drcm resource clear group:g.", StringComparison.Ordinal)
        );
        var why = await _cluster.RunAsync(3, ["why", "service:db"], Test);
        Assert.StartsWith(
            "service:db@n1 does not run: it starts on n2 when filesystem:d2 runs there.",
            why.Output,
            StringComparison.Ordinal
        );

        _host.Repair("_srv_d2");
        await DoneAsync("resource", "clear", "group:g");
        await AllStartedAsync();
    }

    private static string? OwnerOf(ClusterStatus status, string nickname) =>
        status.Slots.Single(s => s.Nickname == nickname).Owner;

    private async Task<EventLine[]> EventsAsync()
    {
        var tail = await _cluster.RunAsync(3, ["events", "tail", "-n", "500", "--json"], Test);
        return
        [
            .. tail
                .Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(l => JsonSerializer.Deserialize(l, ControlJson.Default.EventLine)!),
        ];
    }

    private async Task DoneAsync(params string[] words)
    {
        var result = await _cluster.RunAsync(3, words, Test);
        Assert.True(result.Exit == 0, result.Errors);
    }

    private Task<ClusterStatus> AllStartedAsync() =>
        _cluster.UntilAsync(
            3,
            "all have started",
            s => !s.Slots.IsEmpty && s.Slots.All(l => l.Phase == SlotPhase.Started),
            Test
        );

    /// <param name="rows">Sections of resources.</param>
    /// <param name="first">Lines of the first node's section.</param>
    /// <param name="second">Lines of the second node's section. The third node is a witness.</param>
    private async Task StartAsync(string rows, string first, string second)
    {
        var text = Text(rows, first, second);
        foreach (var node in new[] { 1, 2, 3 })
            _cluster.Start(node, text);
        await AllStartedAsync();
    }

    private string Text(string rows, string first, string second)
    {
        var port = _cluster.EndPoint(1).Port;
        const string checks = "services_check = 1\nfilesystems_check = 1\napplications_check = 1\n";
        var nodes = new[] { checks + first, checks + second, "witness = 1\n" }.Select(
            (lines, i) =>
                $"[CM_NODE]\nnodename = n{i + 1}\nhostname = n{i + 1}\nkeep_alive_ip = {_cluster.Address(i + 1)}\n"
                + $"{lines}"
        );
        return $"[CM_SERVER]\nudpport = {port}\ntcpport = {port}\nhttp_port = 0\n"
            + $"{_cluster.Timing.Lines}\ninitdead = 20\n{rows}{string.Concat(nodes)}";
    }
}
