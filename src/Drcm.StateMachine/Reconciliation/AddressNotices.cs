using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.StateMachine.Reconciliation;

/// <summary>Trouble that this node has noticed with floating addresses. It is forgotten when it has not been noticed
/// again for a while.</summary>
internal sealed class AddressNotices
{
    /// <summary>How long trouble is remembered: longer than any program waits between two tries.</summary>
    internal static readonly TimeSpan Memory = TimeSpan.FromMinutes(1);

    private readonly SortedDictionary<string, (AddressReport Report, TimeSpan At)> _notices = new(
        StringComparer.Ordinal
    );

    private ImmutableArray<AddressReport> _lasting = [];

    public TimeSpan NextWake => _notices.Count == 0 ? TimeSpan.MaxValue : _notices.Values.Min(n => n.At) + Memory;

    public ImmutableArray<AddressReport> Reports { get; private set; } = [];

    /// <summary>Records trouble with an address. If several kinds were noticed lately, only the worst one
    /// counts.</summary>
    public void Notice(TimeSpan now, ResourceId address, AddressTrouble trouble, string detail)
    {
        if (
            _notices.TryGetValue(address.Nickname, out var known)
            && AddressReport.WeightOf(known.Report.Trouble) > AddressReport.WeightOf(trouble)
        )
            return;
        var isNew = known.Report.Address is null || known.Report.Trouble != trouble;
        _notices[address.Nickname] = (isNew ? new AddressReport(address.Nickname, trouble, detail) : known.Report, now);
        if (isNew)
            Collect();
    }

    /// <summary>Forgets trouble that is known to be over.</summary>
    public void Withdraw(ResourceId address, AddressTrouble trouble)
    {
        if (!_notices.TryGetValue(address.Nickname, out var known) || known.Report.Trouble != trouble)
            return;
        _notices.Remove(address.Nickname);
        Collect();
    }

    /// <summary>Sets the trouble that lasts until the next call no longer contains it.</summary>
    public void Last(ImmutableArray<AddressReport> reports)
    {
        _lasting = reports;
        Collect();
    }

    public void Step(TimeSpan now)
    {
        if (now < NextWake)
            return;
        foreach (var over in _notices.Where(n => now - n.Value.At >= Memory).Select(n => n.Key).ToArray())
            _notices.Remove(over);
        Collect();
    }

    /// <summary>Collects one report for each address.</summary>
    private void Collect() =>
        Reports = AddressReport.Bounded(
            _notices.Values.Select(n => n.Report).Concat(_lasting.Where(r => !_notices.ContainsKey(r.Address)))
        );
}
