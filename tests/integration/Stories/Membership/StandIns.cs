using Drcm.Integration.Tests.Node.Host.Scripts;

namespace Drcm.Integration.Tests.Stories.Membership;

/// <summary>Services and file systems that consist of a file for each name and host, as systemd and the kernel have one
/// of each.</summary>
internal sealed class StandIns : IDisposable
{
    private readonly TemporaryDirectory _files = new();

    public StandIns()
    {
        var (marks, held, broken) = (_files.Make("marks"), _files.Make("held"), _files.Make("broken"));
        File.WriteAllText(_files["actions"], "");
        Script = _files.Write(
            "stand-in.sh",
            $"""
            #!/bin/bash
            # stand-in.sh NAME ACTION, or SOURCE NAME ACTION
            name=$(tr / _ <<<"$([ $# = 3 ] && echo "$2" || echo "$1")")
            mark={marks}/$DRCM_NODE.$name
            for action; do :; done
            echo "$DRCM_NODE $action $name" >>{_files["calls"]}
            case $action in
                start|mount)
                    [[ ! -e {broken}/$name && ! -e {broken}/$DRCM_NODE.$name ]] || exit 1
                    [ -e $mark ] || echo "$DRCM_NODE start $name" >>{_files["actions"]}
                    touch $mark ;;
                stop|unmount)
                    while [ -e {held}/$name ]; do sleep 0.1; done
                    [ ! -e $mark ] || echo "$DRCM_NODE stop $name" >>{_files["actions"]}
                    rm -f $mark ;;
                *) [ -e $mark ] || exit 3 ;;
            esac
            """,
            isProgram: true
        );
    }

    /// <summary>Path of the script, for rows of cm.cfg.</summary>
    public string Script { get; }

    /// <summary>Starts and stops that changed something, such as <c>n1 start httpd</c>.</summary>
    public string[] Done => File.ReadAllLines(_files["actions"]);

    /// <summary>All calls of the script, such as <c>n1 watch httpd</c>.</summary>
    public string[] Asked => File.ReadAllLines(_files["calls"]);

    public bool Runs(int node, string name) => File.Exists(MarkOf(node, name));

    public bool IsIdle(int node) => Directory.GetFiles(_files["marks"], $"{LoopbackCluster.Name(node)}.*").Length == 0;

    /// <summary>Somebody starts it without drcm.</summary>
    public void Start(int node, string name) => File.WriteAllText(MarkOf(node, name), "");

    /// <summary>Somebody stops it without drcm, or it crashes.</summary>
    public void Stop(int node, string name) => File.Delete(MarkOf(node, name));

    /// <summary>From now on, a stop takes until <see cref="Release"/>.</summary>
    public void Hold(string name) => _files.Write($"held/{name}", "");

    public void Release(string name) => File.Delete(_files[$"held/{name}"]);

    /// <summary>From now on, no start succeeds until <see cref="Repair"/>.</summary>
    public void Break(string name) => _files.Write($"broken/{name}", "");

    /// <summary>From now on, no start succeeds on that node.</summary>
    public void Break(int node, string name) => Break($"{LoopbackCluster.Name(node)}.{name}");

    public void Repair(string name) => File.Delete(_files[$"broken/{name}"]);

    public void Dispose() => _files.Dispose();

    private string MarkOf(int node, string name) => _files[$"marks/{LoopbackCluster.Name(node)}.{name}"];
}
