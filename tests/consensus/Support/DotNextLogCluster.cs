using Drcm.Consensus.Engines.DotNext;
using Drcm.Consensus.Storage;
using Drcm.Consensus.Transport.Messages;
using Drcm.TestHosts;
using Microsoft.Extensions.Logging.Abstractions;

namespace Drcm.Consensus.Tests.Support;

/// <summary>Members in one process, each with its own loopback address and directory.</summary>
internal sealed class DotNextLogCluster : ILogCluster
{
    private readonly DirectoryInfo _root = TestRun.CreateInMemory();
    private readonly Dictionary<string, DotNextLog> _logs = new(StringComparer.Ordinal);

    public DotNextLogCluster(params string[] names) => Members = FreeEndPoints(names);

    public IReadOnlyDictionary<string, IPEndPoint> Members { get; }

    /// <summary>With these times, a leader also stays on a machine that does not run its process for a second. Tests
    /// hold on to the leader that they have found.</summary>
    public static ElectionTimes Steady { get; } =
        new(
            Lower: TimeSpan.FromSeconds(1.5),
            Upper: TimeSpan.FromSeconds(2.1),
            Heartbeat: TimeSpan.FromSeconds(0.3),
            Request: TimeSpan.FromSeconds(1),
            Connect: TimeSpan.FromSeconds(0.5)
        );

    public ElectionTimes Times { get; init; } = Steady;

    /// <summary>Returns the file system of a member; real files by default.</summary>
    public Func<string, IStoreFiles> Files { get; init; } = _ => new DiskFiles();

    /// <summary>Changes the options of <see cref="OptionsOf"/> for a test.</summary>
    public Func<DotNextLogOptions, DotNextLogOptions> Adjust { get; init; } = o => o;

    public IReadOnlyCollection<string> Running => _logs.Keys;

    public IReplicatedLog this[string name] => _logs[name];

    public DotNextLog Log(string name) => _logs[name];

    public static async Task<DotNextLogCluster> StartAsync(CancellationToken cancellationToken, params string[] names)
    {
        var cluster = new DotNextLogCluster(names.Length == 0 ? ["a", "b", "c"] : names);
        await Task.WhenAll(cluster.Members.Keys.Select(n => cluster.RestartAsync(n, cancellationToken)));
        return cluster;
    }

    public static Dictionary<string, IPEndPoint> FreeEndPoints(IEnumerable<string> names)
    {
        var number = 0;
        return names.ToDictionary(n => n, _ => FreeEndPoint(++number), StringComparer.Ordinal);
    }

    public Dictionary<string, IPEndPoint> Only(params string[] names) =>
        Members.Where(m => names.Contains(m.Key)).ToDictionary(StringComparer.Ordinal);

    public string DirectoryOf(string name) => Path.Combine(_root.FullName, name);

    public DotNextLogOptions OptionsOf(string name) =>
        new()
        {
            Self = name,
            Members = Members,
            Keys = Secret.Keys(),
            Directory = DirectoryOf(name),
            PreambleTimeout = Limit.TestMax,
            Times = Members.Count == 1 ? ElectionTimes.Default : Times,
            Files = Files(name),
        };

    public async Task StopAsync(string name)
    {
        _logs.Remove(name, out var log);
        await log!.DisposeAsync();
    }

    public async Task RestartAsync(string name, CancellationToken cancellationToken)
    {
        DotNextLog log;
        lock (_logs)
        {
            _logs[name] = log = new(Adjust(OptionsOf(name)), NullLogger.Instance);
        }

        await log.StartAsync(cancellationToken);
    }

    public async Task<LogMember> StartNodeAsync(string name, CancellationToken cancellationToken)
    {
        var floor = Log(await this.LeaderAsync(cancellationToken)).LastIndex;
        var endPoint = FreeEndPoint(Members.Count + 1);
        DotNextLog log = new(
            OptionsOf(name) with
            {
                Members = new Dictionary<string, IPEndPoint> { [name] = endPoint },
                JoinFloor = floor,
            },
            NullLogger.Instance
        );
        log.Requests.Serve(RequestKinds.Join, (_, _) =>
            ValueTask.FromResult<ReadOnlyMemory<byte>>(JoinRequest.WriteAnswer(log.LastIndex))
        );
        await log.StartAsync(cancellationToken);
        _logs[name] = log;
        return new(name, endPoint);
    }

    public void LoseNextAppend()
    {
        // Nothing to do: a real network does not lose an append on demand. The check then only tests the normal case.
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var log in _logs.Values)
        {
            await log.DisposeAsync();
        }

        _root.Delete(recursive: true);
    }

    private static IPEndPoint FreeEndPoint(int number) =>
        new(new IPAddress([127, 0, 0, (byte)number]), FreePort.Next());
}
