using Drcm.StateMachine.Replicas.Databases;

namespace Drcm.StateMachine.Events.Databases;

/// <summary>What a node reports about its copy of a database. Only the newest report counts.</summary>
/// <param name="Database">Nickname of the database.</param>
/// <param name="Copy">Name of the copy, which is also its <c>application_name</c>. Data from a base backup or from a
/// restored backup gets a name that was never used before (rule 7).</param>
/// <param name="Role">What PostgreSQL does at present.</param>
/// <param name="End">End of the flushed WAL, replayed or not (rule 4).</param>
public sealed record ReplicaReport(string Database, string Copy, ReplicaRole Role, WalEnd End)
{
    /// <summary>Most reports of one node.</summary>
    public const int CountMax = 16;

    /// <summary>PostgreSQL cuts longer names.</summary>
    public const int CopyCharsMax = 63;

    /// <summary><see cref="ReplicaOrder.Entry"/> of the newest order that the node has read. The following flags are
    /// about it.</summary>
    public LogIndex Entry { get; init; }

    /// <summary>The newest promotion that this copy has used: each allows one start as a primary (rule 1).</summary>
    public LogIndex Used { get; init; }

    /// <summary>The copy receives no WAL and acknowledges nothing, as <see cref="DetachReplica"/> demands.
    /// <see cref="End"/> was read after that (rule 4).</summary>
    public bool IsSilent { get; init; }

    /// <summary>The copy cannot become or stay primary at present, for example because its disk is full.</summary>
    public bool IsUnable { get; init; }

    /// <summary>The server runs, but does not answer. It <see cref="IsUnable"/>, too.</summary>
    public bool IsHung { get; init; }

    /// <summary>The files of a tablespace are missing. The copy <see cref="IsUnable"/>, too.</summary>
    public bool LacksTablespace { get; init; }

    /// <summary>Why a copy that is not hung <see cref="IsUnable"/>, as in "n2 lacks a tablespace".</summary>
    internal string Inability => LacksTablespace ? "lacks a tablespace" : "has no room on its disk";

    /// <summary>The server has just left a question unanswered for an unusual time. Only the status uses
    /// that.</summary>
    public bool IsLate { get; init; }

    /// <summary>The copy has a history of its own. It answers in no takeover, unless an operator chooses it (rule
    /// 9).</summary>
    public bool IsStray { get; init; }

    /// <summary>A replica: whether it receives WAL from the node that <see cref="Follow"/> names.</summary>
    public StreamState Receipt { get; init; }

    /// <summary>A replica: it streams from a primary whose node is down, and that server has just answered it. A
    /// stream alone outlasts a lost host by up to <c>wal_receiver_timeout</c>.</summary>
    public bool ReachesLostPrimary { get; init; }

    /// <summary>A primary: the list of the order is in force, with proof (rule 3).</summary>
    public bool IsInForce { get; init; }

    /// <summary>A primary: end of its WAL, read after the list was in force; 0 before that.</summary>
    public long InForceSince { get; init; }

    /// <summary>A primary: copies of the list that have flushed <see cref="InForceSince"/>.</summary>
    public ImmutableArray<string> Flushed { get; init; } = [];

    /// <summary>A primary: copies that leave its WAL unconfirmed for too long, whatever they report
    /// themselves.</summary>
    public ImmutableArray<string> Stalled { get; init; } = [];

    /// <summary>A primary: copies that have just left its WAL unconfirmed for an unusual time. Only the status uses
    /// that.</summary>
    public ImmutableArray<string> Late { get; init; } = [];

    /// <summary>A primary: a setting lets commits of some clients end before a replica has them.</summary>
    public bool HasAsyncCommits { get; init; }

    /// <summary>The server reads none of its settings, because a file has an error, or it would refuse drcm a new
    /// session. A replica could not fall silent.</summary>
    public bool IgnoresSettings { get; init; }

    /// <summary>The newest start of the server has failed.</summary>
    public bool FailsToStart { get; init; }

    /// <summary>No replica could connect to this server, because of its TLS or its listen addresses.</summary>
    public bool RefusesReplicas { get; init; }

    /// <summary>A takeover would get no answer of this replica.</summary>
    internal bool CannotAnswer => IgnoresSettings || LacksTablespace;

    /// <summary>The copy with which the database began does not become a primary, and the node has stopped
    /// trying.</summary>
    public bool HasGivenUp { get; init; }

    /// <summary>The newest one that the node knows; null: none.</summary>
    public ArchiveMark? Archive { get; init; }

    /// <summary>A primary: so much WAL waits for the archive that replicas may no longer have all of it.</summary>
    public bool IsArchiveBehind { get; init; }

    /// <summary>A primary: the site's slots that other nodes lack, as a list for people; empty: it has none.</summary>
    public string UserSlots { get; init; } = "";

    /// <summary>Null: cm.cfg has no settings for the server, and its own need no attention.</summary>
    public ReplicaSettings? Settings { get; init; }

    /// <summary>End of the WAL that queries see; 0: PostgreSQL does not show it.</summary>
    public long Replayed { get; init; }

    /// <summary>Bytes of WAL that a promotion would replay first.</summary>
    public long Unreplayed => Replayed == 0 ? 0 : Math.Max(0, End.Position - Replayed);

    /// <summary>A replica: how old the data are that queries see (<see cref="ReplayDelay"/>), in milliseconds; null:
    /// unknown.</summary>
    public long? DelayMs { get; init; }

    /// <summary>Per cent of the data that a first copy, or one that replaces a lost one, has received; null: none is
    /// being made.</summary>
    public int? Copied { get; init; }

    /// <summary>The report without what changes with each new row, or while data is copied.</summary>
    public ReplicaReport Steady() =>
        this with
        {
            End = IsSilent ? End : default,
            Replayed = 0,
            DelayMs = null,
            Copied = null,
            Archive = null,
        };

    /// <summary>Compares the copies one by one.</summary>
    public bool Equals(ReplicaReport? other) =>
        other is not null
        && (Database, Copy, Role, End, Entry, Used)
            == (other.Database, other.Copy, other.Role, other.End, other.Entry, other.Used)
        && (IsSilent, IsUnable, Receipt, IsInForce, InForceSince)
            == (other.IsSilent, other.IsUnable, other.Receipt, other.IsInForce, other.InForceSince)
        && (Replayed, DelayMs, Copied, IsHung, IsStray)
            == (other.Replayed, other.DelayMs, other.Copied, other.IsHung, other.IsStray)
        && (HasAsyncCommits, HasGivenUp, Archive, IsArchiveBehind)
            == (other.HasAsyncCommits, other.HasGivenUp, other.Archive, other.IsArchiveBehind)
        && (UserSlots, IgnoresSettings, Settings) == (other.UserSlots, other.IgnoresSettings, other.Settings)
        && (LacksTablespace, ReachesLostPrimary) == (other.LacksTablespace, other.ReachesLostPrimary)
        && (FailsToStart, RefusesReplicas) == (other.FailsToStart, other.RefusesReplicas)
        && IsLate == other.IsLate
        && Late.AsSpan().SequenceEqual(other.Late.AsSpan())
        && Flushed.AsSpan().SequenceEqual(other.Flushed.AsSpan())
        && Stalled.AsSpan().SequenceEqual(other.Stalled.AsSpan());

    public override int GetHashCode() => End.GetHashCode();
}

public enum ReplicaRole
{
    /// <summary>PostgreSQL does not run.</summary>
    Down,

    Standby,

    /// <summary>The promotion is used, and PostgreSQL is carrying it out. If that fails, the role is
    /// <see cref="Standby"/> or <see cref="Down"/> again, and the leader begins a takeover.</summary>
    Promoting,

    Primary,
}

public enum StreamState
{
    /// <summary>Not connected yet, or interrupted for a moment.</summary>
    Waiting,

    Streaming,

    /// <summary>Interrupted for D or longer, or the copy has to be rewound or replaced first. Commits need not wait for
    /// it.</summary>
    Lost,
}
