using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.Leases.KeepAlive.Reports;

/// <summary>Trouble that a node has noticed with a floating address. Reported until the trouble has been over for a
/// while.</summary>
/// <param name="Address">Nickname of the address in cm.cfg.</param>
/// <param name="Detail">A clause with cause and remedy, at most <see cref="Limits.DetailCharsMax"/>.</param>
public readonly record struct AddressReport(string Address, AddressTrouble Trouble, string Detail)
{
    /// <summary>Most reports of one node: they have to fit into a datagram.</summary>
    public const int CountMax = 16;

    /// <summary>Severity: the greater the number, the worse the trouble.</summary>
    public static int WeightOf(AddressTrouble trouble) =>
        trouble switch
        {
            AddressTrouble.TookRoutes => 0,
            AddressTrouble.Removed => 1,
            AddressTrouble.OwnOfHost => 2,
            AddressTrouble.RemovedOften => 3,
            AddressTrouble.Added => 4,
            AddressTrouble.Claimed => 5,
        };

    /// <summary>The worst reports, as many as the bound allows, sorted by nickname.</summary>
    public static ImmutableArray<AddressReport> Bounded(IEnumerable<AddressReport> all) =>
        [
            .. all.OrderByDescending(a => WeightOf(a.Trouble))
                .ThenBy(a => a.Address, StringComparer.Ordinal)
                .Take(CountMax)
                .OrderBy(a => a.Address, StringComparer.Ordinal),
        ];
}
