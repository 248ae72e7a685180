using Drcm.Node.Host.Files;
using Drcm.Node.Host.Scripts.Native;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Postgres.Upgrades;

/// <summary>The stored state of a major upgrade on this node.</summary>
/// <param name="Cluster">The new cluster as cm.cfg will name it.</param>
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

/// <summary>Stores the state of a major upgrade of PostgreSQL in drcm's state directory, so that the node can complete
/// or undo it after a power cut.</summary>
internal sealed class UpgradeStateFile(ReplicaStateFile replicaState)
{
    private readonly string _path = $"{replicaState.Path}@upgrade";

    /// <summary>Null: there is no upgrade.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public UpgradeNote? Note =>
        !File.Exists(_path) ? null
        : File.ReadAllText(_path).Split('\n') is [var cluster, var data, var former, var after, var copy, var unit, ..]
        && long.TryParse(after, CultureInfo.InvariantCulture, out var index)
            ? new UpgradeNote(cluster, data, former, index, copy, unit)
        : throw new IOException($"{_path} is damaged; remove it");

    /// <summary>The file that lists the upgrade's folders. It is separate, because nothing else may delete them: they
    /// may become the data in use.</summary>
    private string FolderListPath => $"{_path}-folders";

    public OwnFolders FoldersOf(Account owner) => new(FolderListPath, owner, _ => { });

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

    /// <summary>Deletes the note and the list of folders. Nothing deletes the remaining folders afterwards.</summary>
    /// <exception cref="IOException">It may still be noted.</exception>
    public void Forget()
    {
        DurableFile.Delete(FolderListPath);
        DurableFile.Delete(_path);
    }

    /// <summary>Completes the upgrade if cm.cfg names the new cluster: the former data are left to the administrator,
    /// and the new data get a new <c>application_name</c>, so that they cannot pass for the former ones. Call it before
    /// searching for the database's files.</summary>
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
        replicaState.AdoptName(note.Copy.Length > 0 ? note.Copy : replicaState.NewName());
        Forget();
        notice(
            $"{cluster} is in use, and {note.FormerData} stays until you delete it"
                + (note.Copy.Length > 0 ? ". Never start it: both have the same files" : "")
        );
    }
}
