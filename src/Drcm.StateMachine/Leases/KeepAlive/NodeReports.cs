namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>Compares reports by content, because record equality compares their arrays by reference.</summary>
internal static class NodeReports
{
    /// <summary>Compares everything except the expiries and the times, which the lease core fills in.</summary>
    public static bool AreEqual(NodeReport a, NodeReport b) =>
        WithoutLists(a) == WithoutLists(b)
        && a.Slots.AsSpan().SequenceEqual(b.Slots.AsSpan())
        && a.Crontabs.AsSpan().SequenceEqual(b.Crontabs.AsSpan())
        && a.Mounts.AsSpan().SequenceEqual(b.Mounts.AsSpan())
        && a.Originals.AsSpan().SequenceEqual(b.Originals.AsSpan())
        && a.Foreign.AsSpan().SequenceEqual(b.Foreign.AsSpan())
        && a.Triggers.AsSpan().SequenceEqual(b.Triggers.AsSpan())
        && a.Links.AsSpan().SequenceEqual(b.Links.AsSpan())
        && a.Addresses.AsSpan().SequenceEqual(b.Addresses.AsSpan())
        && a.Unfit.AsSpan().SequenceEqual(b.Unfit.AsSpan())
        && a.Databases.AsSpan().SequenceEqual(b.Databases.AsSpan())
        && a.Disks.AsSpan().SequenceEqual(b.Disks.AsSpan())
        && a.Copies.AsSpan().SequenceEqual(b.Copies.AsSpan());

    /// <summary>Whether the report has to be sent at once. What the log has, the WAL positions of databases that run
    /// and the progress of copies travel in keep-alives that are due anyway.</summary>
    public static bool IsUrgent(NodeReport former, NodeReport report) =>
        !AreEqual(Settled(former) with { Applied = report.Applied }, Settled(report));

    private static NodeReport Settled(NodeReport report) =>
        report with
        {
            Databases = [.. report.Databases.Select(d => d.Steady())],
            Disks = [.. report.Disks.Select(d => d.Steady())],
            Copies = [],
            Inherited = null,
        };

    private static NodeReport WithoutLists(NodeReport report) =>
        report with
        {
            Slots = [],
            Expiries = [],
            Crontabs = [],
            Mounts = [],
            Originals = [],
            Clock = null,
            Flushes = null,
            Foreign = [],
            Triggers = [],
            Links = [],
            Losses = [],
            Addresses = [],
            Unfit = [],
            Databases = [],
            Disks = [],
            Copies = [],
        };
}
