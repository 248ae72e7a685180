namespace Drcm.StateMachine.Replicas.Databases;

/// <summary>What becomes of a replica's data when drcm rewinds or replaces them, and why. The node uses it to keep or
/// delete the old files, which may have the only copy of an acknowledged commit.</summary>
/// <param name="Why">A clause for events and the status: the reason or the evidence.</param>
public sealed record FormerData(DataFate Fate, string Why)
{
    public static readonly FormerData Unused = new(DataFate.Unused, "nobody has stored anything in them");

    public static FormerData Kept(string reason) => new(DataFate.SetAside, reason);
}

public enum DataFate
{
    /// <summary>The data may exist only here. No timer deletes them.</summary>
    SetAside,

    /// <summary>The data are of this database, and the primary has each acknowledged commit. They stay for some
    /// days.</summary>
    Retired,

    /// <summary>The data are an older state of the primary's. They are deleted when the new replica receives
    /// WAL.</summary>
    Older,

    /// <summary>An empty cluster without user data. It is deleted when the new replica receives WAL.</summary>
    Unused,
}
