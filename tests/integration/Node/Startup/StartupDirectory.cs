using System.Security.Cryptography;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Node.Startup;

/// <summary>What a daemon needs to start as node-a of a cluster on loopback addresses that no other test
/// uses.</summary>
internal sealed class StartupDirectory : IDisposable
{
    private static int _count;

    private readonly int _number = Interlocked.Increment(ref _count);
    private readonly TemporaryDirectory _files = new();

    public StartupDirectory(string extra = "")
    {
        Write($"{Nodes(1)}{extra}");
        Directory.CreateDirectory(_files[".auth"], AuthKeyRules.DirectoryMode);
        File.WriteAllBytes(KeyFile, RandomNumberGenerator.GetBytes(AuthKeyRules.KeyLength));
        File.SetUnixFileMode(KeyFile, AuthKeyRules.FileMode);
    }

    /// <summary>UDP and TCP port of all nodes.</summary>
    public int Port { get; } = FreePort.Next();

    public string KeyFile => Path.Combine(_files.Root, ".auth", "authkey");

    public string this[string name] => _files[name];

    /// <summary>Writes another cm.cfg, from its text without [CM_SERVER]. A single voter leads without waiting for an
    /// election.</summary>
    public void Write(string nodes) =>
        _files.Write(
            "cm.cfg",
            $"""
            [CM_SERVER]
            udpport = {Port}
            tcpport = {Port}
            http_port = 0
            dead_node_count = 6000
            election_timeout_ms = 750

            {nodes}
            """
        );

    /// <summary>The sections of the first nodes: node-a, node-b, …</summary>
    public string Nodes(int count) => string.Concat(Enumerable.Range(0, count).Select(i => Node(i, (char)('a' + i))));

    public string Node(int place, char letter, int? addressOf = null) =>
        $"[CM_NODE]\nnodename = node-{letter}\nhostname = host-{letter}\n"
        + $"keep_alive_ip = {Address(addressOf ?? place)}\n";

    public string Address(int place = 0) => $"127.77.{_number}.{place + 1}";

    public DaemonRun Start(params string[] more) =>
        DaemonRun.Start(_files, more.Length > 0 ? more : ["--node", "node-a"]);

    /// <param name="variables">NAME=VALUE.</param>
    public DaemonRun StartWith(params string[] variables) =>
        DaemonRun.StartCommand([.. variables, TestPrograms.Daemon], _files, "--node", "node-a");

    public void Dispose() => _files.Dispose();
}
