using System.Security.Cryptography;
using Drcm.Cli.Shell.Connection;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Node.Startup;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Node.Spool.Keys;

/// <summary>Three real daemons on loopback addresses, each with its own cm.cfg and auth key file.</summary>
internal sealed class KeyCluster : IDisposable
{
    public static readonly string[] Names = ["node-a", "node-b", "node-c"];

    private static int _count;
    private readonly Dictionary<string, TemporaryDirectory> _directories = Names.ToDictionary(
        n => n,
        _ => new TemporaryDirectory()
    );
    private readonly Dictionary<string, DaemonRun> _runs = [];

    public KeyCluster()
    {
        var number = Interlocked.Increment(ref _count);
        var port = FreePort.Next();
        OldKey = RandomNumberGenerator.GetBytes(AuthKeyRules.KeyLength);
        var nodes = string.Concat(
            Names.Select(
                (name, i) =>
                    $"[CM_NODE]\nnodename = {name}\nhostname = host-{i}\nkeep_alive_ip = 127.79.{number}.{i + 1}\n"
            )
        );
        foreach (var directory in _directories.Values)
        {
            directory.Write(
                "cm.cfg",
                $"""
                [CM_SERVER]
                http_port = 0
                udpport = {port}
                tcpport = {port}
                {ClusterTiming.Calm.Lines}
                {nodes}
                """
            );
            Directory.CreateDirectory(directory[".auth"], AuthKeyRules.DirectoryMode);
        }
        foreach (var name in Names)
            WriteKey(name, OldKey);
    }

    public byte[] OldKey { get; }

    public string KeyFile(string node) => AuthKeyRules.KeyPathOf(_directories[node]["cm.cfg"]);

    public IEnumerable<string> SpoolFiles(string node) =>
        Directory.EnumerateFiles(_directories[node]["spool"], "*", SearchOption.AllDirectories);

    public void WriteKey(string node, byte[] key)
    {
        File.WriteAllBytes(KeyFile(node), key);
        File.SetUnixFileMode(KeyFile(node), AuthKeyRules.FileMode);
    }

    public void Start(string node) => _runs[node] = DaemonRun.Start(_directories[node], "--node", node);

    /// <summary>Ends the daemon with SIGKILL.</summary>
    public void Kill(string node)
    {
        _runs[node].Dispose();
        _runs.Remove(node);
    }

    public ControlClient Client(string node) =>
        new(Path.Combine(_directories[node]["run"], ControlProtocol.SocketName));

    /// <summary>Waits until every node reports that all nodes are up.</summary>
    public async Task UntilAllUpAsync(CancellationToken cancellationToken)
    {
        foreach (var name in Names)
        {
            await UntilAsync(
                name,
                "all nodes up",
                s => s.Nodes.Length == Names.Length && s.Nodes.All(n => n.Status == NodeStatus.Up),
                cancellationToken
            );
        }
    }

    public async Task<ClusterStatus> UntilAsync(
        string node,
        string what,
        Func<ClusterStatus, bool> condition,
        CancellationToken cancellationToken
    )
    {
        ClusterStatus? status = null;
        await Wait.UntilAsync(
            $"{node}: {what}",
            async limit =>
            {
                try
                {
                    return condition(status = await Client(node).StatusAsync(limit));
                }
                catch (ControlException)
                {
                    return false; // The daemon does not listen yet.
                }
            },
            cancellationToken
        );
        return status!;
    }

    public void Dispose()
    {
        foreach (var run in _runs.Values)
            run.Dispose();
        foreach (var directory in _directories.Values)
            directory.Dispose();
    }
}
