using Drcm.StateMachine.Views.History;
using Xunit;

namespace Drcm.Property.Tests.Views.Audit;

/// <summary>An event of a whole group is one line, and no other event is hidden.</summary>
public sealed class GroupEventsTests
{
    private static readonly GroupEvents Groups = new([("group:web", ["ip:web@n1", "service:web@n1"])]);
    private static readonly EventLine First = Started(1, "ip:web@n1");
    private static readonly EventLine Second = Started(3, "service:web@n1");

    [Fact]
    public void Fold_AllMembersStart_OneLineNamesTheGroup() =>
        Assert.Equal(
            ["n2 started ip:mail@n1", "n2 started group:web", "n2 started ip:web@n1"],
            Groups.Fold([First, Started(2, "ip:mail@n1"), Second, Started(4, "ip:web@n1")]).Select(e => e.Reason)
        );

    [Fact]
    public void Fold_OneDecisionWithTwoReasons_KeepsTheLongerOne()
    {
        var cause = First with { Index = Second.Index, Reason = "n1 failed ip:web@n1 three times" };

        var line = Assert.Single(Groups.Fold([cause, Second]));

        Assert.Equal("group:web", line.Resource);
        Assert.Equal(cause.Reason, line.Reason);
    }

    [Fact]
    public void Fold_MembersDiffer_KeepsEachEvent()
    {
        EventLine[][] histories =
        [
            [First, First],
            [First, Second with { Event = "resource.stopped" }],
            [First, Second with { Node = "n3" }],
            [First, Second with { Detail = "exit 1" }],
            [First, Second with { IsEffective = false }],
            [First, Second with { Reason = "n3 started service:web@n1" }],
            [First, Second with { At = First.At.AddHours(1) }],
            [First, First with { Event = "resource.failed" }, Second],
        ];

        Assert.All(histories, lines => Assert.Equal(lines, Groups.Fold(lines)));
    }

    private static EventLine Started(long index, string slot) =>
        new(index, 0, 1, default, "node:n1", "resource.started", null, null, slot, 1, null, $"n2 started {slot}", true);
}
