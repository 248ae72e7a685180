using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>Other programs take a floating address away, or put it where it does not belong. The node is healthy, so
/// nothing counts as a failure.</summary>
public sealed class RemovalStories
{
    private const string Thing = "192.0.2.9/24";
    private static readonly ResourceId Web = new(ResourceKind.Ip, "web");

    private readonly PretendedNode _node = new("[CM_IPADDRS]\nweb, 192.0.2.9, 24, eth1, /ip.sh");

    public RemovalStories() =>
        _node.Answer = request =>
            request.Kind == ActionKind.Monitor && !_node.Running.Contains(Thing) ? ActionOutcome.Removed : null;

    private (int Failures, AddressTrouble? Trouble) Told =>
        (
            Assert.Single(_node.Reports).Failures,
            _node.Disturbed.Select(d => (AddressTrouble?)d.Trouble).SingleOrDefault()
        );

    /// <summary><c>netplan apply</c>, <c>networkctl reload</c> and the like, three times in a row.</summary>
    [Fact]
    public void NetworkManager_RemovesItThreeTimes_PutBackAtOnceWithoutAFailure()
    {
        for (var time = 0; time < 3; time++)
        {
            _node.Now += TimeSpan.FromSeconds(5);
            _node.Remove(Web, Thing);
            _node.Run();
            Assert.Contains(Thing, _node.Running);
            Assert.Equal((0, AddressTrouble.Removed), Told);
        }
    }

    [Fact]
    public void AnotherProgram_RemovesItAgainAndAgain_PausesGrowAndPeopleAreTold()
    {
        var away = new List<double>();
        for (var time = 0; time < 12; time++)
        {
            _node.Now += TimeSpan.FromSeconds(1);
            _node.Remove(Web, Thing);
            var since = _node.Now;
            for (_node.Run(); !_node.Running.Contains(Thing); _node.Run())
                _node.Now += TimeSpan.FromMilliseconds(500);
            away.Add((_node.Now - since).TotalSeconds);
        }
        Assert.Equal([0, 0, 0, 0.5, 1, 2, 4, 8, 16, 30, 30, 30], away);
        Assert.Equal((0, AddressTrouble.RemovedOften), Told);
    }

    /// <summary>A check that is ended has no answer, and would count as an address that somebody has added.</summary>
    [Fact]
    public void Released_IsLookedForWhileItIsToStartAgain_TheLookRunsToItsEnd()
    {
        _node.HasLease = false;
        _node.Run();
        _node.HasLease = true;
        _node.Add(Web, Thing);

        _node.Step();
        _node.Step();

        Assert.Equal(1, _node.Asked);
        Assert.Empty(_node.Killed);
    }

    [Fact]
    public void Interface_IsRecreated_AddressIsPutBackWhenItIsThere()
    {
        _node.MissingLinks = ["eth1"];
        _node.Remove(Web, Thing);
        for (var second = 0; second < 20; second++)
        {
            _node.Run();
            _node.Now += TimeSpan.FromSeconds(1);
        }
        Assert.Equal(["start 192.0.2.9/24"], _node.Done);

        _node.MissingLinks = [];
        _node.Run();
        Assert.Contains(Thing, _node.Running);
        Assert.Equal(0, Told.Failures);
    }

    [Fact]
    public void Somebody_PutsItOnANodeThatDoesNotOwnIt_IsRemovedAndReported()
    {
        _node.Revoke();
        _node.Run();
        _node.Add(Web, Thing);
        _node.Run();
        Assert.DoesNotContain(Thing, _node.Running);
        Assert.Equal(AddressTrouble.Added, Assert.Single(_node.Disturbed).Trouble);
    }
}
