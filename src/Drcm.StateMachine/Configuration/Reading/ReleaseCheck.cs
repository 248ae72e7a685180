using Drcm.StateMachine.Configuration.Model.Fencing;

namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>Reports exclusive resources whose takeover will wait for fencing (O19), because nothing resets the host if
/// their stop fails.</summary>
internal static class ReleaseCheck
{
    public static void Check(ClusterDefinition definition, ResourceRows rows, DiagnosticBag bag)
    {
        var replicated = StorageCut.Replicated(definition);
        foreach (var resource in definition.Resources.Where(r => !replicated.Contains(r.Id)))
        {
            if (ReleaseRules.BudgetOf(resource, definition.SelfFence) != ReleaseRules.Unbounded)
                continue;
            var missing = definition
                .Nodes.Where(n => n.Fence is null && ReleaseRules.MayRun(n, resource.Id))
                .Select(n => n.Id)
                .ToArray();
            if (missing.Length == 0)
                continue;
            if (rows.Find(resource.Id) is not { } row)
                continue;
            bag.Warn(
                row.At,
                $"{resource.Id} is exclusive, and nothing makes sure that a node which is cut off has stopped it: "
                    + "when its owner goes down, its takeover waits for fencing",
                $"set self_fence = watchdog or sysrq, or fence for {string.Join(", ", missing)}; "
                    + "else confirm by hand that the node is off"
            );
        }
    }
}
