using Drcm.Node.Host.Files;
using Drcm.Node.Host.Scripts.Native;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Postgres.Upgrades;

/// <param name="Cluster">The new value for the row.</param>
/// <param name="After">Log index of the promotion after which the upgrade may count; 0: it is undone.</param>
/// <param name="Copy">Name of the upgraded data; empty: <c>pg_upgrade</c> has not touched the former ones.</param>
/// <param name="Unit">The unit of the new cluster, if drcm masks it for this upgrade; otherwise empty.</param>
internal sealed record UpgradeNote(
    string Cluster,
    string Data,
    string FormerData,
    long After,
    string Copy = "",
    string Unit = ""
);

/// <summary>What the spool has about an upgrade, so that the node goes on or back after a power cut.</summary>
internal sealed class UpgradeStateFile(ReplicaStateFile memory)
{
    private readonly string _path = $"{memory.Path}@upgrade";

    /// <summary>Null: there is no upgrade.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public UpgradeNote? Note =>
        !File.Exists(_path) ? null
        : File.ReadAllText(_path).Split('\n') is [var cluster, var data, var former, var after, var copy, var unit, ..]
        && long.TryParse(after, CultureInfo.InvariantCulture, out var index)
            ? new UpgradeNote(cluster, data, former, index, copy, unit)
        : throw new IOException($"{_path} is damaged; remove it");

    /// <summary>A record of their own, because nothing else may delete them: they may become the data in use.</summary>
    private string Record => $"{_path}-folders";

    public OwnFolders FoldersOf(Account owner) => new(Record, owner, _ => { });

    /// <exception cref="IOException">Not stored: the former note counts.</exception>
    public void Store(UpgradeNote note) =>
        DurableFile.Replace(
            _path,
            Encoding.UTF8.GetBytes(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{note.Cluster}\n{note.Data}\n{note.FormerData}\n{note.After}\n{note.Copy}\n{note.Unit}\n"
                )
            )
        );

    /// <summary>Nothing deletes the folders that are left.</summary>
    /// <exception cref="IOException">It may still be noted.</exception>
    public void Forget()
    {
        foreach (var path in (string[])[Record, _path])
        {
            File.Delete(path);
            DurableFile.FlushDirectory(Path.GetDirectoryName(path)!);
        }
    }

    /// <summary>Before a node looks for the files of a row: if that names the new cluster, the former one is left to
    /// the administrator, and the copy gets a new name (rule 7).</summary>
    /// <exception cref="IOException">Not all is done; it may be repeated.</exception>
    public async Task TakeOverAsync(PostgresDefinition row, DataSafety safety, Action<string> notice)
    {
        var cluster = row.Cluster;
        if (Note is not { } note || note.Cluster != cluster)
            return;
        if (Directory.Exists(note.FormerData))
        {
            var former = new DatabaseFiles(note.FormerData, "", "", 0, FileOwner.Of(note.FormerData), "");
            // This node may have missed the stop.
            if (Postmaster.Of(former)?.IsOwn(former) == true)
                await new DatabaseServer(former).StopAtOnceAsync();
            DatabaseSettings.Remove(former);
            FoldersOf(former.Owner).Remove(folder => folder.Path == UpgradePlaces.WorkOf(note.Data));
            safety.SetAside(row.Id.ToString(), note.FormerData, $"they are from before the upgrade to {cluster}");
        }
        memory.Take(note.Copy.Length > 0 ? note.Copy : memory.NewName());
        Forget();
        notice(
            $"{cluster} is in use, and {note.FormerData} stays until you delete it"
                + (note.Copy.Length > 0 ? ". Never start it: both have the same files" : "")
        );
    }
}
