using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>Converts constraints between resources to <c>with</c>, <c>needs</c> and <c>apart</c>.</summary>
internal sealed class PacemakerRelations
{
    private readonly ImportedCluster _cluster;
    private readonly ImportedOrder _order;
    private readonly ImmutableArray<PacemakerUnit> _units;
    private readonly ImmutableArray<PacemakerConstraint> _colocations;
    private readonly ImmutableArray<PacemakerConstraint> _orders;

    public PacemakerRelations(CibElement configuration, ImmutableArray<PacemakerUnit> units, ImportedCluster cluster)
    {
        (_units, _cluster, _order) = (units, cluster, new ImportedOrder(cluster));
        _colocations =
        [
            .. configuration.All("rsc_colocation").Where(c => Score(c) is not (null or 0)).SelectMany(c => Known(c)),
        ];
        _orders = [.. configuration.All("rsc_order").SelectMany(c => Known(c))];
    }

    /// <summary>Names of resources and groups that run on one node.</summary>
    public ImmutableArray<(string One, string Other)> Together => Units(_colocations.Where(c => Score(c.Element) > 0));

    /// <summary>Names of resources and groups that avoid each other.</summary>
    public ImmutableArray<(string One, string Other)> Apart => Units(_colocations.Where(c => Score(c.Element) < 0));

    /// <param name="isTogether">True if two resources or groups have to run on one node, directly or because of
    /// others.</param>
    public void Add(Func<string, string, bool> isTogether)
    {
        foreach (var constraint in _orders.Where(o => IsStrict(o.Element)))
            Order(constraint, isTogether);
        foreach (var constraint in _orders.Where(o => !IsStrict(o.Element)))
            Prefer(constraint);
        foreach (var constraint in _colocations)
            Colocate(constraint, isTogether);
        foreach (var group in _cluster.Groups.ToArray())
            Complete(group);
        KeepOffDisks();
    }

    /// <summary>drcm assumes that a service without <c>with</c> uses the file systems of its nodes. That is wrong for
    /// one that starts before a file system, such as a volume group, and two of them would wait for each
    /// other.</summary>
    private void KeepOffDisks()
    {
        var alone = _cluster.Resources.Where(r => !_cluster.Groups.Exists(g => g.Members.Contains(r.Id))).ToArray();
        var disks = alone.Where(r => r.Kind == ResourceKind.Filesystem).ToArray();
        if (disks.Length < 2)
            return;
        foreach (var service in alone.Where(r => r.Kind == ResourceKind.Service && !r.Has("with")))
        {
            if (Array.Exists(disks, d => _order.IsAfter(d.Name, service.Name)))
                Relate(service.Name, "with", "none");
        }
    }

    private static long? Score(CibElement constraint) => CibScore.Of(constraint["score"]);

    private static bool IsStrict(CibElement order) => order["kind"] is "" or "Mandatory" && order["score"] is not "0";

    /// <summary>All pairs of a constraint, or none if it names something that was not imported.</summary>
    private ImmutableArray<PacemakerConstraint> Known(CibElement element)
    {
        var pairs = PacemakerConstraint.Of(element);
        return pairs.All(p => UnitOf(p.Resource) is not null && UnitOf(p.Other) is not null) ? pairs : [];
    }

    private PacemakerUnit? UnitOf(string id) => _units.FirstOrDefault(u => u.Has(id));

    private string NameOf(string id) => UnitOf(id)!.NameOf(id);

    private ImmutableArray<(string One, string Other)> Units(IEnumerable<PacemakerConstraint> constraints) =>
        [.. constraints.Select(c => (UnitOf(c.Resource)!.Name, UnitOf(c.Other)!.Name)).Where(p => p.Item1 != p.Item2)];

    private void Order(PacemakerConstraint constraint, Func<string, string, bool> isTogether)
    {
        var (later, earlier) = (NameOf(constraint.Resource), NameOf(constraint.Other));
        var isMet = UnitOf(constraint.Resource) == UnitOf(constraint.Other) && _order.IsAfter(later, earlier);
        constraint.Settle();
        if (isMet)
            return;
        if (_order.TryAdd(later, earlier))
            Relate(later, AreTogether(constraint, isTogether) ? "with" : "needs", earlier);
        else
            Leave(
                constraint,
                $"{later} cannot start after {earlier}, because other constraints or its group say " + "the opposite"
            );
    }

    private void Leave(PacemakerConstraint constraint, string why) =>
        _cluster.Leave($"{constraint.Element.Name} {constraint.Element.Id}: {why}");

    private bool AreTogether(PacemakerConstraint constraint, Func<string, string, bool> isTogether) =>
        isTogether(UnitOf(constraint.Resource)!.Name, UnitOf(constraint.Other)!.Name);

    /// <summary>An order that only counts if both start at the same moment decides in which direction <c>with</c>
    /// goes.</summary>
    private void Prefer(PacemakerConstraint constraint)
    {
        var (resource, other) = (constraint.Resource, constraint.Other);
        var together = _colocations.Where(c => Score(c.Element) > 0).Select(c => (c.Resource, c.Other)).ToArray();
        var isPair = together.Contains((resource, other)) || together.Contains((other, resource));
        if (constraint.Element["kind"] is not ("Optional" or "") || !isPair)
            return;
        if (_order.TryAdd(NameOf(resource), NameOf(other)))
            constraint.Settle();
    }

    private void Colocate(PacemakerConstraint constraint, Func<string, string, bool> isTogether)
    {
        constraint.Settle();
        if (Score(constraint.Element) < 0)
        {
            Separate(constraint, isTogether);
            return;
        }
        if (UnitOf(constraint.Resource) == UnitOf(constraint.Other))
            return;
        var (resource, other, score) = (
            NameOf(constraint.Resource),
            NameOf(constraint.Other),
            Score(constraint.Element)
        );
        if (score < CibScore.Infinity)
            Leave(
                constraint,
                $"a score of {score} is a preference, but with is strict; remove it from [CM_OPTIONS] "
                    + "if the two may run apart"
            );
        // The one that starts later names the other. If parts of both start later, orders have related those parts.
        if (_order.TryAdd(resource, other))
            Relate(resource, "with", other);
        else if (_order.TryAdd(other, resource))
            Relate(other, "with", resource);
    }

    private void Separate(PacemakerConstraint constraint, Func<string, string, bool> isTogether)
    {
        var (resource, other) = (NameOf(constraint.Resource), NameOf(constraint.Other));
        if (AreTogether(constraint, isTogether))
        {
            Leave(
                constraint,
                $"{resource} and {other} cannot avoid each other, because other constraints put them " + "on one node"
            );
            return;
        }
        Relate(resource, "apart", other);
        if (Score(constraint.Element) == -CibScore.Infinity)
            Leave(
                constraint,
                $"{resource} and {other} never ran on one node; here they do if no other node can run " + "them (apart)"
            );
    }

    /// <summary>The row of a member replaces that of its group, so it repeats what the group is related to.</summary>
    private void Complete(ImportedGroup group)
    {
        var pairs = group
            .Options.Select(o => o.Split('=', 2))
            .Where(p => p[0] is "with" or "needs" or "apart")
            .ToArray();
        foreach (var member in _cluster.Resources.Where(r => group.Members.Contains(r.Id)).ToArray())
        {
            foreach (var pair in pairs.Where(p => member.Has(p[0])))
            {
                foreach (var other in pair[1].Split(' '))
                    Relate(member.Name, pair[0], other);
            }
        }
    }

    private void Relate(string resource, string key, string other) =>
        _cluster.Change(resource, listing => listing.Relate(key, other));
}
