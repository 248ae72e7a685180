using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>An operator can end a stop that keeps failing.</summary>
public sealed class FailedStopStories
{
    private static readonly ResourceId Web = new(ResourceKind.Service, "web");

    [Fact]
    public void Help_ItIsStopped_TheNewRowStartsAtOnce()
    {
        var node = Stuck();
        Assert.Equal(
            (Web, "failed: as told", true),
            (node.Unstopped.Resource, node.Unstopped.Detail, node.Unstopped.HasNewRow)
        );

        Assert.Null(node.Help(Web, StopHelp.IsStopped));

        node.Running.Remove("nginx");
        node.Run();
        Assert.Equal(["apache2"], node.Running);
    }

    /// <summary>The resource was started with a row whose stop command is wrong. The stop command that cm.cfg has now
    /// works.</summary>
    [Fact]
    public void Help_WithNewRow_IsStoppedByTheRowInForce()
    {
        var node = new PretendedNode("[CM_APPLICATIONS]\ntick, root:root, tick, pkil tick");
        node.Answer = a =>
            a is { Kind: ActionKind.Stop, Resource: ApplicationDefinition { StopProgram: "pkil tick" } }
                ? ActionOutcome.Failed
                : null;
        node.Apply("[CM_APPLICATIONS]\ntick, root:root, tick, pkill tick");
        node.Run();
        Assert.Equal(["start tick"], node.Done);
        node.Revoke();
        node.Run();
        Assert.Equal(["start tick", "stop tick fails"], node.Done);

        Assert.Null(node.Help(node.Unstopped.Resource, StopHelp.WithNewRow));

        node.Run();
        Assert.Empty(node.Running);
        Assert.Empty(node.Table.Entries);
    }

    [Fact]
    public void Help_NothingFailed_IsRefused()
    {
        var node = new PretendedNode("[CM_SERVICES]\nweb, nginx, /service.sh");
        Assert.Equal("a has no failed stop of service:web", node.Help(Web, StopHelp.IsStopped));
        node.Run();
        Assert.Equal(["nginx"], node.Running);
    }

    [Fact]
    public void Help_WithNewRow_ThereIsNone_IsRefusedWithARemedy()
    {
        var node = new PretendedNode("[CM_SERVICES]\nweb, nginx, /service.sh")
        {
            Answer = a => a.Kind == ActionKind.Stop ? ActionOutcome.Failed : null,
        };
        node.Revoke();
        node.Run();
        Assert.Contains("drcm config apply", node.Help(Web, StopHelp.WithNewRow), StringComparison.Ordinal);
    }

    /// <summary>A node on which a resource cannot be stopped. The row of the resource has changed since its
    /// start.</summary>
    private static PretendedNode Stuck()
    {
        var node = new PretendedNode("[CM_SERVICES]\nweb, nginx, /service.sh")
        {
            Answer = a => a.Kind == ActionKind.Stop ? ActionOutcome.Failed : null,
        };
        node.Apply("[CM_SERVICES]\nweb, apache2, /service.sh");
        node.Run();
        Assert.Equal(["nginx"], node.Running);
        return node;
    }
}
