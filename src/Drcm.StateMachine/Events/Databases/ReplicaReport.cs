using Drcm.StateMachine.Replicas.Databases;

namespace Drcm.StateMachine.Events.Databases;

/// <summary>What a node reports in its keep-alives about its server of a database, in any role. The leader chooses the
/// primary and the synchronous replicas from these reports, by the rules of docs/internals/postgres.md. Only a node's
/// newest report counts.</summary>
/// <param name="Database">Nickname of the database.</param>
/// <param name="Copy">Name of the copy, which is also its <c>application_name</c>. Data from a base backup or from a
/// restored backup gets a name that was never used before (rule 7).</param>
/// <param name="Role">What PostgreSQL does at present.</param>
/// <param name="End">End of the flushed WAL, replayed or not (rule 4).</param>
public sealed record ReplicaReport(string Database, string Copy, ReplicaRole Role, WalEnd End)
{
    /// <summary>Most reports of one node.</summary>
    public const int CountMax = 16;

    /// <summary>So much WAL delays a promotion noticeably, if it has to be replayed first. A busy replica always has a
    /// little.</summary>
    public const long BacklogBytes = 16 << 20;

    /// <summary>Longest <see cref="LastWords"/>, because the reports of all databases have to fit into a datagram.
    /// </summary>
    public const int LastWordsCharsMax = 120;

    /// <summary><see cref="ReplicaOrder.Entry"/> of the newest order that the node has read. The following flags are
    /// about it.</summary>
    public LogIndex Entry { get; init; }

    /// <summary>The newest promotion that this copy has used: each allows one start as a primary (rule 1).</summary>
    public LogIndex Used { get; init; }

    /// <summary>The server is detached: it receives no WAL and acknowledges nothing, as <see cref="DetachReplica"/>
    /// demands. <see cref="End"/> was read after that, so it is final (rule 4).</summary>
    public bool IsSilent { get; init; }

    /// <summary>The server cannot become or stay primary at present, for example because its disk is full.</summary>
    public bool IsUnable { get; init; }

    /// <summary>The server does not answer, or the <see cref="Age"/> has reached <c>hang_timeout</c>. The server
    /// <see cref="IsUnable"/>, too.</summary>
    public bool IsHung { get; init; }

    /// <summary>How long the node has been unable to renew or to store this report, as on a disk that hangs. Zero: the
    /// report is current, or from a release that does not say (<see cref="ReportAges"/>).</summary>
    public TimeSpan Age { get; init; }

    /// <summary>The node hangs with its server, so it could not restart the server to answer a takeover.</summary>
    internal bool IsStuck => IsHung && Age > TimeSpan.Zero;

    /// <summary>The server may be about to count as hung.</summary>
    internal bool MayHang => IsLate || Age > TimeSpan.Zero;

    /// <summary>The files of a tablespace are missing. The server <see cref="IsUnable"/>, too.</summary>
    public bool LacksTablespace { get; init; }

    /// <summary>Why a server that is not hung <see cref="IsUnable"/>, as in "n2 lacks a tablespace".</summary>
    internal string Inability => LacksTablespace ? "lacks a tablespace" : "has no room on its disk";

    /// <summary>The server is unusually slow to answer at present, or has just been.</summary>
    public bool IsLate { get; init; }

    /// <summary>The copy has a history that the log does not explain. It counts in no takeover, unless an operator
    /// chooses it (rule 9).</summary>
    public bool IsStray { get; init; }

    /// <summary>Since its promotion, somebody has run this copy as a primary without drcm's settings, so commits have
    /// waited for no replica (rule 5).</summary>
    public bool WasUnmanaged { get; init; }

    /// <summary>A replica: whether it receives WAL from the node that <see cref="Follow"/> names.</summary>
    public StreamState Receipt { get; init; }

    /// <summary>A replica: it streams from a primary whose node is down, and that server has just answered it. A
    /// stream alone outlasts a lost host by up to <c>wal_receiver_timeout</c>.</summary>
    public bool ReachesLostPrimary { get; init; }

    /// <summary>A primary: it has proved that commits wait for the order's synchronous replicas (rule 3).</summary>
    public bool IsInForce { get; init; }

    /// <summary>A primary: its server has not answered the last poll, and may be ending. It keeps its synchronous
    /// replicas meanwhile, because they would have to replace it.</summary>
    public bool IsStale { get; init; }

    /// <summary>A primary: end of its WAL, read after the list was in force; 0 before that.</summary>
    public long InForceSince { get; init; }

    /// <summary>A primary: the synchronous replicas that have flushed <see cref="InForceSince"/>.</summary>
    public ImmutableArray<string> Flushed { get; init; } = [];

    /// <summary>A primary: replicas that leave its WAL unconfirmed for too long, whatever they report
    /// themselves.</summary>
    public ImmutableArray<string> Stalled { get; init; } = [];

    /// <summary>A primary: replicas that are unusually slow to confirm its WAL at present. No decision of the
    /// leader uses that.</summary>
    public ImmutableArray<string> Late { get; init; } = [];

    /// <summary>A primary: a setting lets commits of some clients end before a replica has them.</summary>
    public bool HasAsyncCommits { get; init; }

    /// <summary>The server reloads none of its settings, because a file has an error, or it would refuse drcm a new
    /// session. Such a replica could not detach for a takeover.</summary>
    public bool IgnoresSettings { get; init; }

    /// <summary>The server's program was replaced on the disk, as by an update. Until its restart, the server may fail
    /// to load libraries, also the one with which a replica connects.</summary>
    public bool HasReplacedProgram { get; init; }

    /// <summary>A primary that has stopped unasked: the line of its log that says why; empty: there is none.</summary>
    public string LastWords { get; init; } = "";

    /// <summary>A clause in the past tense about a primary that has stopped.</summary>
    /// <param name="server">Its name.</param>
    public string Stopped(string server) =>
        LastWords.Length > 0 ? $"{server} stopped (its log says: {LastWords})" : $"{server} stopped";

    /// <summary>The newest start of the server has failed.</summary>
    public bool FailsToStart { get; init; }

    /// <summary>No replica could connect to this server, because of its TLS or its listen addresses.</summary>
    public bool RefusesReplicas { get; init; }

    /// <summary>The primary has stopped for a switchover, and stays stopped while its node keeps the floating address
    /// (<see cref="Handover"/>).</summary>
    public bool IsHandingOver { get; init; }

    /// <summary>A takeover would get no answer of this replica.</summary>
    internal bool CannotAnswer => IgnoresSettings || LacksTablespace;

    /// <summary>The server with which the database began fails to become primary, and the node has stopped
    /// trying.</summary>
    public bool HasGivenUp { get; init; }

    /// <summary>The newest mark of the WAL archive that the node knows; null: none.</summary>
    public ArchiveMark? Archive { get; init; }

    /// <summary>A primary: so much WAL waits for the archive that replicas may no longer have all of it.</summary>
    public bool IsArchiveBehind { get; init; }

    /// <summary>A primary: the state of the backups; null: unknown. Only the status uses that.</summary>
    public BackupState? Backups { get; init; }

    /// <summary>A primary: the users' replication slots that other nodes lack, as a list for people; empty: it has
    /// none.</summary>
    public string UserSlots { get; init; } = "";

    /// <summary>The state of the server's settings. Null: cm.cfg has none for it, and its own need no
    /// attention.</summary>
    public ReplicaSettings? Settings { get; init; }

    /// <summary>End of the WAL that queries see; 0: PostgreSQL does not show it.</summary>
    public long Replayed { get; init; }

    /// <summary>Bytes of WAL that a promotion would replay first.</summary>
    public long Unreplayed => Replayed == 0 ? 0 : Math.Max(0, End.Position - Replayed);

    /// <summary>The most bytes of WAL that a recovery still has to replay; 0: none advances. Only the status uses
    /// that.</summary>
    public long RecoveryLeft { get; init; }

    /// <summary>A replica: its replication lag in milliseconds, which is the age of the data that queries see
    /// (<see cref="ReplayDelay"/>); null: unknown.</summary>
    public long? DelayMs { get; init; }

    /// <summary>Progress of the base backup in per cent; null: none is running.</summary>
    public int? Copied { get; init; }

    /// <summary>The report without the fields that change with each commit, or during a base backup.</summary>
    public ReplicaReport Steady() =>
        this with
        {
            End = IsSilent ? End : default,
            Replayed = 0,
            RecoveryLeft = 0,
            DelayMs = null,
            Copied = null,
            Archive = null,
        };

    /// <summary>Compares all fields, and the arrays by their elements.</summary>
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
        && (IsLate, IsHandingOver) == (other.IsLate, other.IsHandingOver)
        && (RecoveryLeft, WasUnmanaged, Age) == (other.RecoveryLeft, other.WasUnmanaged, other.Age)
        && (HasReplacedProgram, LastWords, IsStale) == (other.HasReplacedProgram, other.LastWords, other.IsStale)
        && Late.AsSpan().SequenceEqual(other.Late.AsSpan())
        && Backups == other.Backups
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

    /// <summary>Interrupted for D (the timeout for a dead node) or longer, or the copy has to be rewound or replaced
    /// first. Commits need not wait for this replica.</summary>
    Lost,
}
