using Drcm.StateMachine.Configuration.Model.Uses;

namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>Finds <c>needs</c> that form a cycle, and <c>apart</c> between resources that have to run together. Such an
/// option is an error, and is left out.</summary>
internal sealed class RelationCheck(OptionRows options, DiagnosticBag bag)
{
    public ClusterDefinition Check(ClusterDefinition definition) => CheckApart(CheckNeeds(definition));

    private ClusterDefinition CheckNeeds(ClusterDefinition definition)
    {
        if (definition.Resources.All(r => r.Needs.Length == 0))
            return definition;
        var order = StartOrder.Of(definition);
        return definition with
        {
            Resources =
            [
                .. definition.Resources.Select(r =>
                    r with
                    {
                        Needs = string.Join(' ', Relations.Named(r.Needs).Where(n => IsSound(r.Id, n))),
                    }
                ),
            ],
        };

        bool IsSound(ResourceId id, ResourceId needed)
        {
            if (StartOrder.IsAfter(order, needed, id))
            {
                Report(
                    id,
                    UseReader.Needs,
                    $"needs = {needed} would start {id} after {needed}, which starts after "
                        + $"{id}{options.LineOf(needed, UseReader.With, UseReader.Needs)}"
                );
                return false;
            }
            order = order.SetItem(id, [.. order.GetValueOrDefault(id, []).Add(needed).Distinct()]);
            return true;
        }
    }

    private ClusterDefinition CheckApart(ClusterDefinition definition)
    {
        if (definition.Resources.All(r => r.Apart.Length == 0))
            return definition;
        var topology = Topology.Of(definition);
        return definition with
        {
            Resources =
            [
                .. definition.Resources.Select(r =>
                    r with
                    {
                        Apart = string.Join(' ', Relations.Named(r.Apart).Where(other => IsSound(r.Id, other))),
                    }
                ),
            ],
        };

        bool IsSound(ResourceId id, ResourceId other)
        {
            var isTogether =
                StartOrder.IsAfter(topology.After, id, other)
                || StartOrder.IsAfter(topology.After, other, id)
                || topology
                    .SlotsOf(id)
                    .Select(slot => topology.Slots[slot].Unit)
                    .Any(unit => !unit.IsSingle && unit.Members.Any(m => m.Id.Resource == other));
            if (!isTogether)
                return true;
            var line = options.LineOf(id, UseReader.With);
            Report(
                id,
                UseReader.Apart,
                $"apart = {other} would keep {id} from the node of {other}, and both have to run on one "
                    + $"node{(line.Length > 0 ? line : options.LineOf(other, UseReader.With))}"
            );
            return false;
        }
    }

    private void Report(ResourceId id, string key, string what) =>
        bag.Error(options.Of(id)!.PositionOf(key), what, "remove one of the two; this one is left out");
}
