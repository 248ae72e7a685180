using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Restores;

/// <summary>The last step of <c>drcm postgres restore</c>, called the exchange: the restored folder and the data
/// directory swap their names, and former user data are kept. It begins once the order (this server's instruction from
/// the cluster log) names the restored data in <c>Loss</c>, the promotion that discards later commits. The offer file
/// in drcm's state directory has their name and inode, so an interrupted exchange can continue.</summary>
internal sealed class RestoredExchange(ReplicaContext context)
{
    private static readonly FormerData BeforeRestore = FormerData.Kept(
        "they are from before a restore, and may have commits that the restored data lack"
    );

    private readonly string _offerFile = $"{context.StateFile.Path}@restored";
    private readonly DatabaseFiles _files = context.Files;

    /// <summary>Names the restored data, and records their folder. Call before the restore is proposed to the
    /// log.</summary>
    /// <returns>The name that these data have as a copy.</returns>
    /// <exception cref="IOException">Not stored.</exception>
    public string Offer(string folder)
    {
        var name = context.StateFile.NewName();
        DurableFile.Replace(_offerFile, Encoding.UTF8.GetBytes($"{name}\n{OwnFolder.At(folder, null).Line}"));
        return name;
    }

    /// <summary>Stops the server and swaps the data. Does nothing unless the order follows from a restore on this
    /// node.</summary>
    /// <exception cref="DatabaseException">Not done; it may be repeated.</exception>
    /// <exception cref="IOException">A disk operation failed; it may be repeated.</exception>
    public async Task RunAsync(ReplicaOrder order, MaintenanceHold maintenance, CancellationToken cancellationToken)
    {
        if (order.Loss?.Copy is not { } name || !File.Exists(_offerFile) || context.StateFile.Stored.Name == name)
            return;
        if (
            (await File.ReadAllTextAsync(_offerFile, cancellationToken)).Split('\n')
            is not [var offeredName, var folderLine]
        )
            return;
        if (offeredName != name || OwnFolder.Parse(folderLine) is not { } restored)
            return;
        maintenance.ThrowIfOn();
        var settings = new LocalSettings(_files, context.Folders);
        // Unused data, in which nothing was ever created, may be deleted. After an interrupted exchange, they are kept.
        var isUnused = false;
        var isSwapped = (restored with { Path = _files.Data }).IsThere;
        if (!isSwapped)
        {
            if (!restored.IsThere)
                throw new DatabaseException($"{restored.Path} is gone; repeat the restore");
            await new DatabaseServer(_files).StopAsync(cancellationToken);
            isUnused = context.Unused.IsIn(_files) && new FileInfo(_files.Wal).LinkTarget is null;
            var filesLeftInData = settings.Save();
            isUnused &= filesLeftInData.Length == 0;
            _files.Owner.Do(() => File.SetUnixFileMode(restored.Path, File.GetUnixFileMode(_files.Data)));
            await SiblingFolders.SwapAsync(_files.Owner, DataSafety.Covered(_files.Data), restored.Path);
        }
        // After the swap, this path has the former data.
        if (Directory.Exists(restored.Path))
            SetAsideFormerData(restored.Path, isUnused ? FormerData.Unused : BeforeRestore);
        settings.Restore();
        new RewindMark(_files).Remove();
        context.StateFile.AdoptName(name);
        DurableFile.Delete(_offerFile);
    }

    private void SetAsideFormerData(string folder, FormerData former)
    {
        var ending = KeptData.Replaced + SiblingFolders.Timestamp(context.Time);
        var kept = SiblingFolders.Unused(SiblingFolders.Of(_files, ending));
        SiblingFolders.MoveOwned(_files.Owner, folder, kept);
        // A folder that is a mount point also has the restored WAL.
        string[] wal = WalDisk.Of(_files with { Data = kept })
            is { IsMountPoint: false, IsOwned: true, UserFile: null } disk
            ? [disk.Place]
            : [];
        var tablespaces = KeptTablespaces.SetAside(_files, kept, ending, why =>
            context.Notice($"{context.Database}: a tablespace of {kept} stays until you delete it, in {why}")
        );
        KeptData.Keep(context, kept, former, [.. wal, .. tablespaces]);
    }
}
