using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.StateMachine.Views.Protocol.Requests;
using Xunit;

namespace Drcm.Integration.Tests.Cli.Drills;

/// <summary>Three real daemons. n1 runs a group that fails back, a group with a disk that does not, a service that runs
/// on n2 as well, and an application.</summary>
internal sealed class DrillSite : IDisposable
{
    private readonly StandIns _host = new();
    private readonly TemporaryDirectory _files = new();

    public LoopbackCluster Cluster { get; } = new();

    /// <summary>Succeeds while httpd runs on any node.</summary>
    public string Probe => $"test -e {_files["served"]} || {{ touch {_files["missed"]}; echo refused >&2; exit 7; }}";

    /// <summary>Starts and stops so far, such as <c>n1 start httpd</c>.</summary>
    public string[] Done => _host.Done;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <param name="more">Further lines for the section of n1.</param>
    public async Task StartAsync(string more = "")
    {
        var script = _files.Write(
            "site.sh",
            $"""
            #!/bin/bash
            cd {_files.Root}
            if [ "$2" = start ] && [ -e "broken.$DRCM_NODE.$1" ]; then echo "no licence here"; exit 1; fi
            if [ "$*" = "httpd start" ]; then while [ -e gate ] && ! rm missed 2>/dev/null; do sleep 0.05; done; fi
            if [ "$*" = "httpd stop" ]; then rm -f served missed "runs.$DRCM_NODE.$1"; fi
            {_host.Script} "$@" || exit
            if [ "$*" = "httpd start" ]; then touch served "runs.$DRCM_NODE.$1"; fi
            """,
            isProgram: true
        );
        string[] names = ["httpd", "cache", "sql", "ntp", "mail", "jobs", "local"];
        var services = string.Concat(names.Select(s => $"{s}, {s}, {script}\n"));
        var rows =
            $"[CM_FILESYSTEMS]\ndata, nas:/data, /srv/data, {script}\n[CM_SERVICES]\n{services}"
            + "[CM_GROUPS]\nweb, service:cache, service:httpd\ndb, filesystem:data, service:sql\n"
            + "[CM_OPTIONS]\nfilesystem:data, probe=script, failback=manual\n"
            + "service:sql, failback=manual\nservice:jobs, failback=manual\n";
        var text = Cluster.Text([1, 2, 3], node => node switch
                {
                    1 => $"node_groups = web, db\nnode_services = ntp{more}\nnode_backup_services = n2:mail, n3:jobs\n",
                    2 => "node_backup_groups = n1:web, n1:db\nnode_services = ntp, mail\n",
                    _ => "node_services = jobs\n",
                }) + rows;
        foreach (var node in (int[])[1, 2, 3])
            Cluster.Start(node, text);
        await Cluster.UntilAtHomeAsync(3, [1, 2, 3], Test);
    }

    /// <summary>From now on, httpd starts only after the probe has missed it.</summary>
    public void AwaitProbe() => _files.Write("gate", "");

    /// <summary>A file that exists while the service runs on the node.</summary>
    public string MarkOf(int node, string service) => _files[$"runs.n{node}.{service}"];

    public void Break(string node, string service) => _files.Write($"broken.{node}.{service}", "");

    public Task<ProgramResult> RunAsync(params string[] words) => Cluster.RunAsync(3, words, Test);

    /// <summary>Where each slot runs, and what operators want.</summary>
    public async Task<string[]> PictureAsync()
    {
        var status = await Cluster.Control(3).StatusAsync(Test);
        return
        [
            .. status.Slots.Select(s => $"{s.Slot} on {s.Owner}, runs: {s.IsRunning}"),
            .. status.Wishes.Select(w => $"{w.What} until {w.Until:O}"),
        ];
    }

    public async Task MoveAsync(string slot, string? node, DateTimeOffset? until = null)
    {
        var request = new ResourceMoveRequest(slot, node) { End = until is { } end ? new RequestEnd(end) : null };
        var index = (await Cluster.Control(3).CommandAsync(request, Test)).Index;
        await Cluster.UntilAsync(
            3,
            $"{slot} has moved",
            s =>
                s.Cluster.Applied >= index
                && s.Slots.Any(l => l.Slot == slot && l.IsRunning && l.Owner == (node ?? l.Owner)),
            Test
        );
    }

    public void Dispose()
    {
        Cluster.Dispose();
        _host.Dispose();
        _files.Dispose();
    }
}
