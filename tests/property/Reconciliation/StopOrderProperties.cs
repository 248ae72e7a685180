using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>Stops in any configuration: resources use disks and each other, and need different times to stop.</summary>
public sealed class StopOrderProperties
{
    private const int Seeds = 300;

    [Fact]
    public void Revoke_AnyRelationsAndStopTimeouts_AllStopAndUsersBeforeWhatTheyUse()
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var site = new Random(seed);
            var with = Enumerable
                .Range(0, 6)
                .Select(i => Enumerable.Range(0, i).Where(_ => site.Next(3) == 0).ToArray())
                .ToArray();
            var node = new PretendedNode(Rows(site, with));
            var running = node.Running.Count;
            node.Revoke();
            node.Done.Clear();
            for (var i = 0; i < 10 && node.Running.Count > 0; i++)
            {
                node.Run();
                node.Now += TimeSpan.FromSeconds(6);
            }

            Assert.Equal(8, running);
            Assert.True(node.Running.Count == 0, $"seed {seed}: {string.Join(", ", node.Running)} never stop");
            foreach (var (user, used) in with.SelectMany((all, user) => all.Select(used => (user, used))))
                Assert.True(
                    node.Done.IndexOf($"stop unit{user}") < node.Done.IndexOf($"stop unit{used}"),
                    $"seed {seed}: unit{used} stops before unit{user}"
                );
        }
    }

    /// <summary>Two disks and six services. A service uses some of the services before it, and a disk.</summary>
    private static string Rows(Random site, int[][] with)
    {
        var services = with.Select((_, i) => $"s{i}, unit{i}, /service.sh");
        var options = with.Select(
            (used, i) =>
                $"service:s{i}, stop_timeout={site.Next(1, 5) * 10}, with="
                + string.Join(' ', used.Select(u => $"service:s{u}").Append($"filesystem:disk{site.Next(2)}"))
        );
        return $"""
            [CM_FILESYSTEMS]
            disk0, /dev/sdb1, /srv/disk0, /fs.sh
            disk1, /dev/sdc1, /srv/disk1, /fs.sh
            [CM_SERVICES]
            {string.Join('\n', services)}
            [CM_OPTIONS]
            filesystem:disk0, exclusive=yes
            filesystem:disk1, exclusive=yes
            {string.Join('\n', options)}
            """;
    }
}
