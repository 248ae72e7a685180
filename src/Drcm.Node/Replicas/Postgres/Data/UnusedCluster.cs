using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Recognises a cluster in which nothing was ever created, not even a role, such as the one that Debian makes
/// at the installation. It has no user data, so drcm need not keep it when a base backup or a restore replaces
/// it.</summary>
internal sealed class UnusedCluster
{
    /// <summary>Finds any object that a user has created. Every object of a database but a schema or a large object
    /// depends on another one.</summary>
    private static readonly string AnyObject = FormattableString.Invariant(
        $"""
        select 1 from pg_authid where oid >= {StoredData.FirstUserNumber}
        union all select 1 from pg_namespace where oid >= {StoredData.FirstUserNumber}
        union all select 1 from pg_depend where objid >= {StoredData.FirstUserNumber}
        union all select 1 from pg_largeobject_metadata limit 1
        """
    );

    /// <summary>The databases of a new cluster that accept sessions.</summary>
    private static readonly ImmutableArray<string> Databases = ["postgres", "template1"];

    /// <summary>The cluster whose catalogs had no object, and its OID counter at that time.</summary>
    private (ulong System, uint NextObject)? _seen;

    /// <summary>Searches the catalogs of a server that has just made a checkpoint and is about to stop. Its files alone
    /// cannot tell, because the statistics of autovacuum also advance the OID counter.</summary>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public async Task AskAsync(DatabaseFiles files, Postmaster server, CancellationToken cancellationToken)
    {
        _seen = null;
        if (StoredData.HasUserData(files))
            return;
        var control = ControlFile.Of(files);
        foreach (var database in Databases)
        {
            await using var session = await DatabaseSession.OpenAsync(server, files.Owner, cancellationToken, database);
            if (await session.OneAsync(AnyObject, cancellationToken) is not null)
                return;
        }
        _seen = (control.System, control.NextObject);
    }

    /// <summary>Whether the directory is empty, or has an unused cluster. Its server must have stopped.</summary>
    public bool IsIn(DatabaseFiles files) =>
        BestEffort.Read(() => !Directory.EnumerateFileSystemEntries(files.Data).Any(), false)
        || (
            ControlFile.Of(files) is { System: not 0, IsReplica: false } control
            && HasNoObjects(control)
            && !File.Exists(files.OwnSettings)
            && !File.Exists(files.BackupLabel)
            && !StoredData.HasUserData(files)
        );

    private bool HasNoObjects(ControlFile control) =>
        control.NextObject <= StoredData.FirstUserNumber || _seen == (control.System, control.NextObject);
}
