using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Network;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Protection.Guarding;
using Drcm.StateMachine;
using Drcm.StateMachine.Leases.Guarding;
using Drcm.TestGuard;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Protection;

/// <summary>The guard's loop within the test process, to measure its allocations, and the data in the shared
/// memory.</summary>
[Calm]
public sealed class GuardLoopTests : IDisposable
{
    private const string Boot = "boot-1";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    /// <summary>Loading a table, waiting for the deadline and every way of releasing must allocate nothing. A
    /// collection would be a pause, and memory might be short.</summary>
    [Fact]
    public void Step_WaitsLoadsAndReleases_AllocatesNothing()
    {
        using var memory = new GuardMemory(_directory.Root, Boot);
        using var nowhere = File.OpenHandle("/dev/null", FileMode.Open, FileAccess.Write);
        using var log = new GuardLog((int)nowhere.DangerousGetHandle());
        var fence = FenceOfFiles.In(_directory.Root, memory, log);
        using var loop = new GuardLoop(memory, _directory.Root, log, fence, stays: true);
        var writer = new GuardTableWriter();
        GuardWarming.Run();
        Round(memory, loop, writer);
        // A real allocation shows in every round.
        var rounds = Enumerable.Range(0, 20).Select(_ => UndisturbedRound(memory, loop, writer)).ToList();
        Assert.True(rounds.Count(r => r != 0) <= 1, string.Join(' ', rounds));
    }

    [Fact]
    public void Memory_OfAnotherBoot_IsWiped()
    {
        using (var memory = new GuardMemory(_directory.Root, Boot))
            memory.Write(new GuardOrder(TimeSpan.FromSeconds(5), IsAcknowledged: false));
        using (var again = new GuardMemory(_directory.Root, Boot))
            Assert.Equal(new GuardOrder(TimeSpan.FromSeconds(5), IsAcknowledged: false), again.Order);
        using var other = new GuardMemory(_directory.Root, "boot-2");
        Assert.Null(other.Order.Deadline);
    }

    /// <summary>Resources that an earlier daemon left still have to be released by its deadline.</summary>
    [Fact]
    public void Write_OrderWithoutDeadline_KeepsTheOneThatIsThere()
    {
        using var memory = new GuardMemory(_directory.Root, Boot);
        memory.Write(new GuardOrder(TimeSpan.FromSeconds(5), IsAcknowledged: false));
        memory.Write(GuardOrder.None);
        Assert.Equal(new GuardOrder(TimeSpan.FromSeconds(5), IsAcknowledged: true), memory.Order);
    }

    [Fact]
    public unsafe void Table_WrittenAndLoaded_IsTheSame()
    {
        using var memory = new GuardMemory(_directory.Root, Boot);
        using var table = new GuardTable();
        memory.Write(
            new GuardTableWriter().Write([
                Entry("one"),
                Entry("two") with
                {
                    Address = [10, 0, 0, 1],
                    Groups = [new ProcessGroup(7, 8)],
                },
            ])
        );
        Assert.True(table.TryLoad(memory, memory.TableNumber));
        Assert.Equal(2, table.Count);
        Assert.Equal(0, table[0].AddressLength);
        Assert.Equal(10, *table[1].Address);
        Assert.Equal((7, 8L), (table[1].GroupId(0), table[1].GroupStart(0)));
        Assert.Equal("service:two", System.Runtime.InteropServices.Marshal.PtrToStringUTF8((nint)table[1].Resource));
        Assert.Equal("/bin/true", System.Runtime.InteropServices.Marshal.PtrToStringUTF8((nint)table[1].Path));
        Assert.Equal("word", System.Runtime.InteropServices.Marshal.PtrToStringUTF8((nint)table[1].Arguments[1]));
        Assert.True(table[1].Arguments[2] is null && table[1].Environment[1] is null);
    }

    /// <summary>The interface lan0 had a name of the row when the address was added.</summary>
    [Fact]
    public async Task Remove_TheHostHasTheAddressElsewhere_GoneFromTheInterfacesOfItsRowAlone()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var network = await TestNetwork.CreateAsync(1, TestContext.Current.CancellationToken);
        var host = network.Hosts[0];
        await host.RunAsync(
            [
                "bash",
                "-c",
                "for i in eth0 lo; do ip addr add 10.88.0.100/32 dev $i; ip addr add fe80::1/64 dev $i nodad; done; "
                    + "ip link add lan0 type veth peer name veth9; ip addr add 10.88.0.100/32 dev lan0",
            ],
            TestContext.Current.CancellationToken
        );
        using var memory = new GuardMemory(_directory.Root, Boot);
        using var table = new GuardTable();
        var four = Entry("four") with
        {
            Address = [10, 88, 0, 100],
            Interfaces = ["eth7", "eth0"],
            Links = [host.Within(() => NetlinkAddresses.IndexOf("lan0"))],
        };
        var six = Entry("six") with
        {
            Address = [.. IPAddress.Parse("fe80::1").GetAddressBytes()],
            Interfaces = ["eth0"],
            Script = null,
        };
        memory.Write(new GuardTableWriter().Write([four, six]));
        Assert.True(table.TryLoad(memory, memory.TableNumber));
        var removal = new AddressRemoval(table);
        host.Within(removal.Remove);
        Assert.True(removal.IsGone(0) && removal.IsGone(1));
        var left = host.Within(NetlinkAddresses.List)
            .Where(a =>
                new[] { four.Address, six.Address }.Any(g => g.AsSpan().SequenceEqual(a.Address.GetAddressBytes()))
            );
        Assert.Equal(["lo", "lo"], left.Select(a => a.Interface));
    }

    /// <summary>The removal of a file may wait for a disk.</summary>
    [Fact]
    public async Task Release_CrontabIsListedBeforeAnAddress_TheAddressGoesFirst()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var network = await TestNetwork.CreateAsync(1, TestContext.Current.CancellationToken);
        var host = network.Hosts[0];
        await host.RunAsync(
            ["ip", "addr", "add", "10.88.0.100/24", "dev", "eth0"],
            TestContext.Current.CancellationToken
        );
        using var memory = new GuardMemory(_directory.Root, Boot);
        using var table = new GuardTable();
        using var scripts = new StopScripts();
        using var log = new GuardLog();
        using var fence = FenceOfFiles.In(_directory.Root, memory, log);
        var jobs = Entry("jobs") with { Files = [_directory["jobs"]], Script = null };
        var web = Entry("web") with { Address = [10, 88, 0, 100], Interfaces = ["eth0"] };
        memory.Write(new GuardTableWriter().Write([jobs, web]));
        Assert.True(table.TryLoad(memory, memory.TableNumber));

        Assert.True(host.Within(() => new GuardEffects(memory, table, scripts, fence, log).Release(0)));

        Assert.DoesNotContain(host.Within(NetlinkAddresses.List), a => a.Address.ToString() == "10.88.0.100");
    }

    [Fact]
    public void Write_MoreThanFits_IsRefused()
    {
        var large = Entry("large") with { Files = [new string('x', GuardMemory.TableBytesMax)] };
        Assert.True(new GuardTableWriter().Write([large]).IsEmpty);
        Assert.True(
            new GuardTableWriter().Write([.. Enumerable.Repeat(Entry("many"), GuardTable.EntriesMax + 1)]).IsEmpty
        );
    }

    /// <summary>Repeats the round if the garbage collector has run for another test meanwhile, because that changes the
    /// figure.</summary>
    private static long UndisturbedRound(GuardMemory memory, GuardLoop loop, GuardTableWriter writer)
    {
        while (true)
        {
            var collections = GC.CollectionCount(0);
            var bytes = Round(memory, loop, writer);
            if (GC.CollectionCount(0) == collections)
                return bytes;
        }
    }

    /// <returns>Bytes that the guard's thread has allocated.</returns>
    private static long Round(GuardMemory memory, GuardLoop loop, GuardTableWriter writer)
    {
        memory.Write(
            writer.Write([
                Entry("web") with
                {
                    Address = [0, 0, 0, 0],
                    Files = ["/nowhere/file"],
                    Groups = [new ProcessGroup(int.MaxValue, 1)],
                },
            ])
        );
        var now = MonotonicClock.Now;
        memory.Write(new GuardOrder(now + TimeSpan.FromHours(1), IsAcknowledged: false));
        var before = GC.GetAllocatedBytesForCurrentThread();
        loop.Step(now);
        memory.Write(new GuardOrder(now, IsAcknowledged: false));
        loop.Step(now);
        loop.Step(now);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private static ReleaseEntry Entry(string name) =>
        new(new ResourceId(ResourceKind.Service, name), [])
        {
            Script = new LaunchPlan("/bin/true", ["true", "word"], ["A=b"], "/", null),
            Timeout = TimeSpan.FromMinutes(1),
        };
}
