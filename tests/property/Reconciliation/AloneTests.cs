using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>Scripts learn which resources only one node at a time may run.</summary>
public sealed class AloneTests
{
    private const string Rows = """
        [CM_FILESYSTEMS]
        disk, /dev/sdb1, /srv/db, /fs.sh
        [CM_SERVICES]
        db, postgresql, /service.sh
        queue, redis, /service.sh
        web, nginx, /service.sh
        [CM_OPTIONS]
        filesystem:disk, exclusive=yes
        service:db, with=filesystem:disk
        service:queue, exclusive=yes, with=none
        service:web, with=none
        """;

    /// <summary>What a stop leaves of other services may be left on purpose.</summary>
    [Theory]
    [InlineData(ActionKind.Start, "filesystem:disk service:db service:queue")]
    [InlineData(ActionKind.Stop, "filesystem:disk service:db service:queue")]
    [InlineData(ActionKind.Look, "")]
    public void Run_ExclusiveServicesAndUsersOfExclusiveDisks_AreAlone(ActionKind kind, string alone)
    {
        var seen = new SortedSet<string>(StringComparer.Ordinal);
        var node = new PretendedNode(Rows, isRunning: false)
        {
            Answer = asked =>
            {
                if (asked.Kind == kind && asked.IsAlone)
                    seen.Add(asked.Resource.Id.ToString());
                return null;
            },
        };
        node.Run();
        node.Revoke();
        node.Run();
        Assert.Equal(alone, string.Join(' ', seen));
    }
}
