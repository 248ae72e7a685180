namespace Drcm.StateMachine.Replicas.Databases;

/// <summary>What drcm knows about data that it replaces, and so what becomes of them.</summary>
/// <param name="Why">A clause for events and the status: the reason or the evidence.</param>
public sealed record FormerData(DataFate Fate, string Why)
{
    public static readonly FormerData Unused = new(DataFate.Unused, "nobody has stored anything in them");

    public static FormerData Kept(string reason) => new(DataFate.SetAside, reason);
}

public enum DataFate
{
    /// <summary>They may exist only here. No timer deletes them.</summary>
    SetAside,

    /// <summary>They are of this database, and the primary has each acknowledged commit. They stay for some days.
    /// </summary>
    Retired,

    /// <summary>They are an older state of the primary's. They are deleted when the new copy receives WAL.</summary>
    Older,

    /// <summary>An empty cluster, which is no site's data. It is deleted at the same time.</summary>
    Unused,
}
