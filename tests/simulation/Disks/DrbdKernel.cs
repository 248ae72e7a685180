using Drcm.StateMachine.Replicas.Drbd;

namespace Drcm.Simulation.Disks;

/// <summary>One copy of a resource, and what the DRBD of its host does with it (<c>fencing resource-and-stonith</c>,
/// protocol C). The caller decides when.</summary>
/// <param name="hasLink">Whether packets pass between the hosts.</param>
/// <param name="marksCopies">False: DRBD forgets an interrupted resynchronisation, so only the log protects that
/// copy.</param>
internal sealed class DrbdKernel(Func<bool> hasLink, bool marksCopies)
{
    public const string Outdated = "Outdated";

    public DrbdKernel Peer { get; set; } = null!;

    public bool IsUp { get; set; } = true;

    public bool IsPrimary { get; set; }

    /// <summary>DRBD takes the peer for connected. It notices a loss late.</summary>
    public bool IsConnected { get; private set; } = true;

    /// <summary>DRBD knows that the peer's copy is outdated, so it writes alone.</summary>
    public bool IsAlone { get; set; }

    /// <summary>DRBD does not try to connect any more.</summary>
    public bool IsStandAlone { get; set; }

    public bool IsSynchronising { get; private set; }

    /// <summary>DRBD has not heard that the peer's resynchronisation has ended. A reboot of the peer does not end it.
    /// </summary>
    public bool IsSyncSource { get; private set; }

    public bool HasDisk { get; private set; } = true;

    /// <summary>What the metadata say against this copy; empty: nothing.</summary>
    public string Mark { get; set; } = "";

    /// <summary>Acknowledged writes that are missing here.</summary>
    public int Lacks { get; set; }

    /// <summary>The copy has writes that were given up.</summary>
    public bool IsStray { get; set; }

    /// <summary>Counts connections, so that the answer to an earlier loss does not count.</summary>
    public int Connection { get; private set; }

    public bool Reaches => IsUp && Peer.IsUp && hasLink();

    /// <summary>DRBD would use this copy.</summary>
    public bool IsWhole => HasDisk && Mark.Length == 0 && !IsSynchronising;

    public string State =>
        !HasDisk ? "Diskless"
        : Mark.Length > 0 ? Mark
        : DrbdState.UpToDate;

    /// <summary>The connection is lost, and DRBD has not noticed.</summary>
    public bool IsMisled => IsUp && IsConnected && !(Reaches && Peer.IsConnected);

    /// <summary>The copy that a write of this host builds on; null: the write waits or fails.</summary>
    public DrbdKernel? Source =>
        !IsUp || !IsPrimary || (IsConnected ? IsMisled : !IsAlone) ? null
        : IsWhole ? this
        : IsConnected && Peer.IsWhole ? Peer
        : null;

    public bool MayPromote => IsUp && !IsPrimary && IsWhole && (IsConnected ? Reaches && !Peer.IsPrimary : IsAlone);

    /// <summary>Writes wait for the peer or for the handler, and so does an unmount.</summary>
    public bool IsBlocked => IsConnected ? !Reaches : !IsAlone && IsWhole;

    /// <summary>DRBD cannot make the copies equal without losing writes, or without changing the data under a
    /// primary.</summary>
    private bool IsInConflict => (IsPrimary && Peer.IsPrimary) || Refuses || Peer.Refuses;

    private bool Refuses =>
        HasDisk
            ? Peer.HasDisk && (IsStray || (Lacks > 0 && ((IsPrimary && IsWhole) || Peer.Lacks > 0)))
            : IsPrimary && Peer.HasDisk && Peer.Lacks > 0;

    /// <returns>Whether DRBD has noticed that the connection is lost.</returns>
    public bool Notice()
    {
        if (!IsMisled)
            return false;
        Disconnect();
        return true;
    }

    /// <returns>The copy that has missed the write; null: both have it.</returns>
    public DrbdKernel? Write()
    {
        var missing =
            !IsWhole ? this
            : IsConnected && Peer.IsWhole ? null
            : Peer;
        if (missing is not null)
            missing.Lacks++;
        return missing;
    }

    /// <summary>DRBD connects again, and begins to copy what is missing.</summary>
    /// <returns>Null: the hosts do not meet. False: DRBD refuses.</returns>
    public bool? Connect()
    {
        if (IsConnected || Peer.IsConnected || IsStandAlone || Peer.IsStandAlone || !Reaches)
            return null;
        if (IsInConflict)
            return false;
        foreach (var copy in new[] { this, Peer })
        {
            (copy.IsConnected, copy.IsAlone) = (true, false);
            copy.Connection++;
            copy.Compare();
        }
        return true;
    }

    /// <returns>Whether the resynchronisation has ended.</returns>
    public bool Synchronise()
    {
        if (!IsSynchronising || IsMisled || !Peer.HasDisk)
            return false;
        (Lacks, IsSynchronising, Mark) = (Peer.Lacks, false, "");
        Peer.IsSyncSource = false;
        return true;
    }

    public void Crash()
    {
        (IsUp, IsPrimary, IsStandAlone) = (false, false, false);
        Disconnect();
    }

    /// <summary><c>drbdadm down</c> on a secondary. DRBD marks the copy itself, and the primary continues without its
    /// handler.</summary>
    /// <returns>False: DRBD refuses.</returns>
    public bool Stop()
    {
        var isBesidePrimary = IsConnected && !IsMisled && Peer.IsPrimary;
        if (IsPrimary || (isBesidePrimary && !Peer.IsWhole))
            return false;
        if (isBesidePrimary && IsWhole)
        {
            Mark = Outdated;
            Peer.Disconnect();
            Peer.IsAlone = true;
        }
        Crash();
        return true;
    }

    /// <summary>An error of the disk. The connection stays, and DRBD calls no handler.</summary>
    public void Detach() => (HasDisk, IsSynchronising) = (false, false);

    /// <returns>False: DRBD refuses for now, because a primary would get older data than it had.</returns>
    public bool Attach()
    {
        if (IsMisled || (Lacks > 0 && !(IsConnected && Peer.HasDisk) && (IsPrimary || (IsConnected && Peer.IsPrimary))))
            return false;
        // A primary that has written without this disk does not read from it.
        if (IsPrimary && Lacks > 0)
            Mark = DrbdState.Inconsistent;
        HasDisk = true;
        if (!IsConnected)
            return true;
        var isInConflict = IsInConflict;
        foreach (var copy in new[] { this, Peer })
        {
            if (isInConflict)
                copy.Disconnect();
            else
                copy.Compare();
        }
        return true;
    }

    private void Compare()
    {
        IsSynchronising = HasDisk && Peer.HasDisk && (Lacks > 0 || Mark.Length > 0);
        Peer.IsSyncSource = IsSynchronising;
        if (IsSynchronising && marksCopies)
            Mark = DrbdState.Inconsistent;
    }

    private void Disconnect()
    {
        (IsConnected, IsAlone, IsSynchronising, IsSyncSource) = (false, false, false, false);
        Connection++;
    }
}
