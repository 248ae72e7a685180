namespace Drcm.Node.History.AuditTool;

/// <summary>Tells whether two outages of the same time can have one cause.</summary>
internal sealed class OutageLinks(AuditQueries history, ClientOutages felt)
{
    private readonly Dictionary<string, HashSet<string>> _involved = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Slot, long Index), string?> _nodes = [];

    public bool AreLinked(OutageLine a, OutageLine b)
    {
        if (a.Why == b.Why || Involved(a.Slot).Overlaps(Involved(b.Slot)))
            return true;
        // drcm does not know what a check depends on, and a stop may be for any resource of its node.
        if (a.Cause is "check" or "stopped" || b.Cause is "check" or "stopped")
            return NodeOf(a) == NodeOf(b);
        if (IsOwn(a) || IsOwn(b) || (a.Cause, b.Cause) is ("primary", "primary"))
            return false;
        return (IsOfCluster(a) && IsOfCluster(b)) || NodeOf(a) == NodeOf(b);
    }

    /// <summary>The fault is in the resource itself.</summary>
    private static bool IsOwn(OutageLine outage) => outage.Cause is Repairs.Cause or "failures" or "failed_stop";

    /// <summary>One such cause can stop resources on several nodes.</summary>
    private static bool IsOfCluster(OutageLine outage) =>
        outage.Cause is "operator" or "configuration" or "failback" or "first_start" or "reboot" or "gap";

    /// <summary>A slot or group, and the slots that it needs.</summary>
    private HashSet<string> Involved(string subject) =>
        _involved.TryGetValue(subject, out var known)
            ? known
            : _involved[subject] = new([subject, .. felt.MembersOf(subject)], StringComparer.Ordinal);

    /// <summary>The node on which the outage began. Its own entry may already have the next owner.</summary>
    private string? NodeOf(OutageLine outage)
    {
        (string Slot, long Index) key = (outage.BecauseOf ?? outage.Slot, outage.Index - 1);
        return _nodes.TryGetValue(key, out var known)
            ? known
            : _nodes[key] = history.NewestOwnership(key.Slot, key.Index)?.Owner;
    }
}
