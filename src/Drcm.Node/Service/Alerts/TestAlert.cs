using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Views.Alerts;

namespace Drcm.Node.Service.Alerts;

/// <summary>The alert that <c>drcm alerts test</c> sends. It has the form of a real alert, and states that it is a
/// test.</summary>
internal static class TestAlert
{
    public static AlertItem Of(NodeId self, DateTimeOffset now) =>
        new(
            IncidentKind.Test,
            self.Value,
            AlertStep.Opened,
            AlertSeverity.Warning,
            now,
            now,
            $"this is a test of the alerts of {self}",
            "Somebody ran 'drcm alerts test' there. Nothing is wrong.",
            1
        );
}
