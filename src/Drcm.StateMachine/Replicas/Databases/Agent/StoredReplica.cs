using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Agent;

/// <summary>The state of this node's replica that must survive a restart.</summary>
/// <remarks>A promotion is the entry of the cluster log that makes a node the primary. A loss is a promotion that has
/// given up commits on purpose; data from before it must be replaced. The log knows synchronous replicas by the names
/// of their copies, so a renamed copy is no longer trusted to have the commits that it has confirmed. The numbered
/// rules are in docs/internals/postgres.md.</remarks>
/// <param name="Name">The name of its copy of the data, which no other copy ever had.</param>
/// <param name="UsedPromotion">The newest promotion that it has used. Each allows one start as a primary (rule
/// 1).</param>
/// <param name="Loss">Key of the newest <see cref="DatabaseState.Loss"/> that its data follow; empty: none.</param>
/// <param name="DurableWalEnd">End of a WAL record that it had on its disk. Data that lack this WAL were restored, and
/// get a new name (rule 7).</param>
public sealed record StoredReplica(string Name, LogIndex UsedPromotion, WalEnd DurableWalEnd, string Loss = "")
{
    /// <summary>The value of <see cref="Loss"/> for a stray copy.</summary>
    public const string Stray = "stray";

    /// <summary>A copy of which nothing is known, before it has its name.</summary>
    public static StoredReplica Blank { get; } = new("", LogIndex.None, default);

    /// <summary>drcm has asked the server to become a primary, and has not put <c>standby.signal</c> back since. So the
    /// missing file is no sign of a promotion by hand. The server may be a primary, and drcm stops it before it uses it
    /// as a replica.</summary>
    public bool IsPromoting { get; init; }

    /// <summary>Somebody has run the data as a primary, so they may have acknowledged commits that no other node has.
    /// If drcm replaces them, it keeps them until an operator removes them.</summary>
    public bool HasRunByHand { get; init; }

    /// <inheritdoc cref="ReplicaReport.WasUnmanaged"/>
    public bool WasUnmanaged { get; init; }

    /// <summary>Whether the data belong to the history that counts since that loss of commits was accepted.</summary>
    public bool IsInHistoryAfter(Promotion? loss) =>
        Name == loss?.Copy || (!IsStray && (loss is null || Loss == KeyOf(loss)));

    /// <summary>The data have a history that no promotion in the log explains (rule 9). They count in no takeover and
    /// are replaced, unless an operator chooses them.</summary>
    public bool IsStray => Loss == Stray;

    /// <summary>The state with that position, if it is of this copy and greater.</summary>
    public StoredReplica Reaching(string copy, WalEnd end) =>
        Name == copy && end > DurableWalEnd ? this with { DurableWalEnd = end } : this;

    /// <summary>The state when the replica has used that promotion.</summary>
    public StoredReplica Promoting(LogIndex promotion) =>
        this with
        {
            UsedPromotion = promotion,
            IsPromoting = true,
            WasUnmanaged = false,
        };

    /// <summary>The state when the data belong to the history since that loss.</summary>
    public StoredReplica InHistoryAfter(Promotion? loss) =>
        loss is not null ? this with { Loss = KeyOf(loss) }
        : IsStray ? this with { Loss = "" }
        : this;

    /// <summary>The state when no commits of a run by hand are at risk any more: the copy is promoted or follows.
    /// </summary>
    public StoredReplica WithoutRunByHand() => this with { HasRunByHand = false, WasUnmanaged = false };

    /// <summary>Why the node takes no base backup into a directory from which its data have vanished; null: it may. The
    /// disk may just not be mounted, and then the base backup would fill another one.</summary>
    /// <param name="state">What the directory is like, as in "is empty".</param>
    /// <param name="file">Where this state is stored.</param>
    public string? WhyMissing(string data, string state, string file) =>
        DurableWalEnd != default
            ? $"{data} {state}: mount its disk, or run drcm postgres reinit (restore, if no node has the data), "
                + $"or remove {file} for a new copy"
            : null;

    /// <summary>Identifies an accepted loss by log index and copy. After a split brain of two nodes, one log index can
    /// stand for two promotions.</summary>
    private static string KeyOf(Promotion loss) => $"{loss.At.Value}:{loss.Copy}";
}
