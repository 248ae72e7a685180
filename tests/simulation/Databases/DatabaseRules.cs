namespace Drcm.Simulation.Databases;

/// <summary>The parts of the rules of docs/internals/postgres.md. Each is off in one broken variant, which must be
/// caught.</summary>
internal sealed record DatabaseRules
{
    public static DatabaseRules All { get; } = new();

    /// <summary>Rule 1: each start as a primary has its own entry in the log.</summary>
    public bool Entry { get; init; } = true;

    /// <summary>Rule 2: the entry that changes the list also makes S fit the old and the new list.</summary>
    public bool Cover { get; init; } = true;

    /// <summary>Rule 3: S becomes the new list only when the list is in force.</summary>
    public bool Force { get; init; } = true;

    /// <summary>Rule 3: … and enough of its members have flushed all that was written before.</summary>
    public bool Flush { get; init; } = true;

    /// <summary>Rule 3: … and the primary reports this about the newest entry.</summary>
    public bool Newest { get; init; } = true;

    /// <summary>Rule 4: a standby ends its WAL receiver before it reports.</summary>
    public bool Ended { get; init; } = true;

    /// <summary>Rule 4: … and no restart brings the receiver back.</summary>
    public bool Kept { get; init; } = true;

    /// <summary>Rule 4: a report counts for one takeover.</summary>
    public bool Fresh { get; init; } = true;

    /// <summary>Rule 4: the position is that of flushed WAL.</summary>
    public bool Flushed { get; init; } = true;

    /// <summary>Rule 4: … and includes WAL that is not replayed yet.</summary>
    public bool Whole { get; init; } = true;

    /// <summary>Rule 5: enough members of S have reported.</summary>
    public bool Enough { get; init; } = true;

    /// <summary>Rule 5: … and none of these is ahead of the new primary.</summary>
    public bool Ahead { get; init; } = true;

    /// <summary>Rule 5: … where a newer timeline is ahead of a longer WAL.</summary>
    public bool Timeline { get; init; } = true;

    /// <summary>Rule 5: the report of the last primary is enough. Without it, no primary appears.</summary>
    public bool Last { get; init; } = true;

    /// <summary>Rule 5: a remote copy is not promoted by itself.</summary>
    public bool Remote { get; init; } = true;

    /// <summary>A planned move: rule 5 also counts for its target.</summary>
    public bool Target { get; init; } = true;

    /// <summary>Rule 6: the entry that promotes a node empties S.</summary>
    public bool Empty { get; init; } = true;

    /// <summary>Rule 6: a replica runs with the closed list, so the first commits of a new primary wait too.</summary>
    public bool Closed { get; init; } = true;

    /// <summary>Rule 6: each change of the list also changes the early successors.</summary>
    public bool Early { get; init; } = true;

    /// <summary>Rule 6: they count only if one of them has the new timeline. Off: also if all had as much WAL as the
    /// new primary.</summary>
    public bool Past { get; init; } = true;

    /// <summary>Rule 6: … Off: also if each could have been promoted itself, and timelines are unique.</summary>
    public bool Shown { get; init; } = true;

    /// <summary>Rule 7: S and the list name copies of the data, not nodes.</summary>
    public bool Copies { get; init; } = true;

    /// <summary>Rule 7: a copy counts once, although the primary has not noticed yet that its former connection is
    /// broken.</summary>
    public bool Slots { get; init; } = true;

    /// <summary>Rule 7: after an operator has given up rows, copies of the former history are replaced.</summary>
    public bool History { get; init; } = true;

    /// <summary>Rule 7: … and so they are after a restore, whose copy alone may be promoted.</summary>
    public bool Restore { get; init; } = true;

    /// <summary>Upgraded data count only if the database has not started since they were made.</summary>
    public bool Upgrade { get; init; } = true;

    /// <summary>Rule 7: a copy is rewound only to a newer timeline.</summary>
    public bool Newer { get; init; } = true;

    /// <summary>Rule 8: one of two nodes continues alone only if it has watched its peer all the time, or was alone
    /// before.</summary>
    public bool Watch { get; init; } = true;

    /// <summary>Rule 8: … and otherwise, nobody is promoted before both have answered, whichever history counts when
    /// they meet.</summary>
    public bool Doubt { get; init; } = true;

    /// <summary>A replica whose WAL has left the history does not connect under its name, and no promotion names
    /// it.</summary>
    public bool Lineage { get; init; } = true;

    /// <summary>Rule 2: with <c>sync=always</c>, a database begins with a list that lets no commit end.</summary>
    public bool Begins { get; init; } = true;

    /// <summary>Rule 2: … and a new configuration closes a list that is too short.</summary>
    public bool Closes { get; init; } = true;

    /// <summary>Rule 5: no loss is accepted while a replica streams from the last primary.</summary>
    public bool Streams { get; init; } = true;

    /// <summary>Rule 11: a primary remembers how much WAL it has flushed.</summary>
    public bool Remembers { get; init; } = true;

    /// <summary>Rule 11: the answer of the last primary does not count if a replica has more.</summary>
    public bool SetBack { get; init; } = true;

    /// <summary>Rule 11: … and the replicas that are up get time to answer.</summary>
    public bool Waits { get; init; } = true;

    /// <summary>Rule 11: … and one with more that answers too late keeps its data.</summary>
    public bool Late { get; init; } = true;

    /// <summary>Rule 9: a copy counts only if the log explains its history.</summary>
    public bool Origin { get; init; } = true;

    /// <summary>Former data that may have the only copy of a row are kept.</summary>
    public bool Keeps { get; init; } = true;

    /// <summary>No report of health waits for a disk, and one that does says for how long.</summary>
    public bool Ages { get; init; } = true;

    /// <summary>Rule 2: a list changes only on a fresh answer of the primary.</summary>
    public bool Stale { get; init; } = true;

    /// <summary>Of replicas with the same WAL, one without a backlog is promoted.</summary>
    public bool Backlog { get; init; } = true;
}
