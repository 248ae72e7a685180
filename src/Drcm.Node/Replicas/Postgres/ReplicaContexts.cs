using System.Collections.Concurrent;
using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Upgrades;
using Drcm.Node.Spool.Keys;
using Drcm.Node.Spool.Safety;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres;

/// <summary>Finds this node's files of each database in <c>[CM_POSTGRES]</c>, and builds its
/// <see cref="ReplicaContext"/>.</summary>
/// <remarks>A context has all that the code for one local server needs: files, stored state, configuration and
/// callbacks. A row is a database's line in cm.cfg. An agreement is an operator's consent to replace an unrelated
/// database in the data directory.</remarks>
/// <param name="spool">The folder that keeps the stored state of each replica.</param>
/// <param name="configured">The present configuration. It is read at each use, so that a context need not be rebuilt
/// when it changes, unless its own row does.</param>
/// <param name="notice">Receives what an administrator should know.</param>
internal sealed class ReplicaContexts(
    NodeId self,
    string spool,
    KeyRing keys,
    Func<ClusterDefinition> configured,
    Action<string> notice
)
{
    private const string DirectoryName = "postgres";

    /// <summary>All nodes that were seen in the configuration. A node that has left the configuration keeps the primary
    /// until another one has it.</summary>
    private readonly ConcurrentDictionary<NodeId, NodeDefinition> _seenNodes = [];

    /// <summary>The data directory of each row that was found, by the row's value.</summary>
    private readonly ConcurrentDictionary<string, string> _dataDirectories = new(StringComparer.Ordinal);

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Tracks replaced data, which stay for some days or until an operator removes them.</summary>
    public DataSafety Safety { get; init; } = new(spool);

    /// <summary>Whether this node gets its data by a base backup: another node was promoted last, and the database is
    /// not in maintenance here. Only then does drcm create a missing PostgreSQL cluster.</summary>
    public Func<string, bool> IsCopied { get; init; } = _ => false;

    /// <inheritdoc cref="ReplicaContext.IsDown"/>
    public Func<NodeId, bool> IsDown { get; init; } = _ => false;

    /// <summary>Which of a node's several keep-alive addresses works; null: it is not known.</summary>
    public Func<NodeId, string?> WorkingAddress { get; init; } = _ => null;

    /// <summary>These four are as in <see cref="ReplicaContext"/>, with the nickname of the database first.</summary>
    public Func<string, bool> MayGiveUp { get; init; } = _ => false;

    public Func<string, Task<ReplicaReport[]>> ReplicaReports { get; init; } =
        _ => Task.FromResult<ReplicaReport[]>([]);

    public Action<string, string> Deleted { get; init; } = (_, _) => { };

    public Action<string, string> SetAside { get; init; } = (_, _) => { };

    /// <summary>Finds the PostgreSQL of the row on this node. Changes nothing there, but creates one if it is missing
    /// and the first base backup will replace it.</summary>
    /// <exception cref="DatabaseException">There is none, or this node cannot run it. The message says what to do. It
    /// may be repeated.</exception>
    /// <exception cref="IOException">The spool cannot be written.</exception>
    public async Task<ReplicaContext> FindAsync(PostgresDefinition row, CancellationToken cancellationToken)
    {
        var name = row.Id.Nickname;
        var hasJoinConsent = ConsentOf(name).TakeJoin(row.Cluster);
        await new UpgradeStateFile(StateFileOf(name)).TakeOverAsync(row, Safety, text => notice($"{name}: {text}"));
        var programs = CurrentRow(row).Programs;
        if (
            IsCopied(name)
            && await EmptyCluster.OfAsync(row.Cluster, cancellationToken, programs: programs) is { } missing
        )
        {
            if (StateFileOf(name).WhyMissing(missing.Name, missing.State) is { } why)
                throw new DatabaseException(why);
            await missing.CreateAsync(cancellationToken);
        }
        var files = await new DatabaseSearch(programs: programs).FindAsync(row.Cluster, cancellationToken);
        _dataDirectories[row.Cluster] = files.Data;
        // Kept data may be in use again, as on the way back from a major upgrade.
        Safety.Release(files.Data);
        if (hasJoinConsent && ReplaceConsent.Fingerprint(files) is { } data)
            ConsentOf(name).Store(new Consent(data, "the operator of drcm node join"));
        // After a major upgrade, the row names other data and their programs.
        var choice = new ProgramChoice(files, programs, () =>
            CurrentRow(row) is var now && now.Cluster == row.Cluster ? now.Programs : programs
        );
        return BuildContext(row, files with { Time = Time, Choice = choice });
    }

    /// <summary>Connects the files of a database with the configuration and the rest of the daemon.</summary>
    private ReplicaContext BuildContext(PostgresDefinition row, DatabaseFiles files)
    {
        var name = row.Id.Nickname;
        WantedSlots Slots() => WantedSlots.Of(CurrentRow(row), files.Version);
        return new ReplicaContext(
            name,
            files,
            StateFileOf(name),
            node => AddressOf(node, CurrentRow(row), files.Port),
            configured().Timing.DeadAfter,
            notice
        )
        {
            Self = self,
            IsDown = IsDown,
            Cluster = row.Cluster,
            Safety = Safety,
            OtherFolders = token => OtherFoldersAsync(row.Id, token),
            Unit = DistributionUnit.Of(row),
            HungAfter = () => CurrentRow(row).HangTimeout,
            Tls = () => TlsRequirement.Of(CurrentRow(row), name: ""),
            MayGiveUp = () => MayGiveUp(name),
            ReplicaReports = () => ReplicaReports(name),
            Deleted = folder => Deleted(name, folder),
            SetAside = why => SetAside(name, why),
            Nodes = () => [.. NodesOf(row.Id).SelectMany(node => node.KeepAliveAddresses)],
            IsOnlyReplica = () => NodesOf(row.Id).All(node => node.Id == self),
            WantedSettings = () => SharedSettings.Of(configured(), name, Slots().Settings),
            BackupCommand = () => CurrentRow(row).BackupCommand,
            BackupMaxHours = () => CurrentRow(row).BackupMaxHours,
            Slots = Slots,
            Clients = () => ClientAddress.Of(configured(), row.Id),
            HasSlots = () => CurrentRow(row).SyncCopies > 1 || Slots().Logical,
        };
    }

    /// <summary>Hands what earlier releases have kept to <see cref="Safety"/>, and registers the check for data that it
    /// must not delete. Call once, before any replica is opened.</summary>
    public void ConnectSafety()
    {
        var folder = Path.Combine(spool, DirectoryName);
        foreach (var record in BestEffort.Read(() => Directory.GetFiles(folder, $"*{KeptData.OwnRecord}"), []))
        {
            _ = BestEffort.Do(
                () => KeptData.Migrate(Safety, record, Time.GetUtcNow()),
                why => notice($"the status does not name the folders in {record} yet: {why}")
            );
        }
        Safety.InUse.Add(path => KeptData.WhyNeeded(Safety, LiveDataDirectories(), path));
        Safety.Deleted += (subject, path) =>
        {
            if (ResourceId.TryParse(subject, out var id) && id.Kind == ResourceKind.Postgres)
                Deleted(id.Nickname, path);
        };
    }

    public ReplaceConsent ConsentOf(string database) => new(PathOf(database), Time);

    private IEnumerable<string> LiveDataDirectories() =>
        configured()
            .Resources.OfType<PostgresDefinition>()
            .Select(row => _dataDirectories.GetValueOrDefault(row.Cluster))
            .OfType<string>();

    /// <summary>The folders of the other databases and replicated directories in cm.cfg. Rows that do not list this
    /// node count too: the administrator may run them here without drcm.</summary>
    private async Task<string[]> OtherFoldersAsync(ResourceId database, CancellationToken cancellationToken)
    {
        var definition = configured();
        List<string> folders = [.. definition.Replications.Select(row => row.Directory)];
        foreach (var row in definition.Resources.OfType<PostgresDefinition>().Where(row => row.Id != database))
        {
            if (
                await new DatabaseSearch(programs: row.Programs).DataOfAsync(row.Cluster, cancellationToken) is { } data
            )
                folders.Add(data);
        }
        return [.. folders];
    }

    private PostgresDefinition CurrentRow(PostgresDefinition row) =>
        configured().Resources.OfType<PostgresDefinition>().FirstOrDefault(r => r.Id == row.Id) ?? row;

    /// <summary>The address of a node's server. All replicas of a database have the same port, because clients reach
    /// each of them through one address.</summary>
    private PrimaryAddress AddressOf(NodeId node, PostgresDefinition row, int port)
    {
        foreach (var known in configured().Nodes)
            _seenNodes[known.Id] = known;
        if (!_seenNodes.ContainsKey(node) && FormerNodes.Find(spool, node) is { } former)
            _seenNodes[node] = former;
        if (!_seenNodes.TryGetValue(node, out var host))
        {
            throw new DatabaseException(
                $"{node} has the primary, but is no longer in cm.cfg; this node waits for the next primary"
            );
        }
        // A node that has lost one of two networks stays up. Its primary can move only while its replicas stream.
        var working = host.KeepAliveAddresses.Length > 1 ? WorkingAddress(node) : null;
        return new(working ?? host.KeepAliveAddresses[0], port, PrimaryAddress.Role, keys.PasswordOf(row.Id.Nickname))
        {
            Tls = TlsRequirement.Of(row, host.Hostname),
        };
    }

    /// <summary>The nodes that are listed for the database. A node may connect from any of its addresses, depending on
    /// its routing table.</summary>
    private IEnumerable<NodeDefinition> NodesOf(ResourceId database)
    {
        var topology = Topology.Of(configured());
        var nodes = topology.SlotsOf(database).SelectMany(s => topology.Slots[s].Candidates).Distinct();
        return nodes.Select(n => topology.Definition.Nodes[n]);
    }

    /// <summary>Deletes the stored state, so that the node may take a base backup although its data have
    /// vanished.</summary>
    /// <exception cref="IOException">The spool cannot be written.</exception>
    public void GiveUpReplica(string database) => DurableFile.Delete(PathOf(database));

    private ReplicaStateFile StateFileOf(string database) => new(PathOf(database), self);

    private string PathOf(string database) =>
        Path.Combine(
            Directory.CreateDirectory(Path.Combine(spool, DirectoryName)).FullName,
            Uri.EscapeDataString(database)
        );
}
