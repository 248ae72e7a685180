using Drcm.Consensus;
using Drcm.Consensus.Membership;
using Drcm.Integration.Tests.Node.History;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.History.Audit;
using Drcm.Node.History.AuditTool;
using Drcm.Node.Protection.Guarding;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.Tests.Stored;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Stored;

/// <summary>This release can open everything that earlier releases stored. docs/internals/stored-formats.md names each
/// file.</summary>
public sealed class StoredDataTests : IDisposable
{
    private readonly TemporaryDirectory _files = new();

    public static TheoryData<string> Samples => [.. StoredSample.All];

    public void Dispose() => _files.Dispose();

    [Calm]
    [Theory]
    [MemberData(nameof(Samples))]
    public async Task LogAndHistory_OfEachNode_SayWhatTheReleasePrinted(string name)
    {
        var sample = StoredSample.Unpack(name, _files.Root);
        foreach (var node in sample.Nodes)
        {
            var stored = new StoredNode(sample.SpoolOf(node));
            await stored.AssertLogAsync(
                sample.Printed($"{node}-verify"),
                sample.Printed($"{node}-inspect"),
                "--from",
                "1"
            );
            await stored.AssertAuditAsync(sample.Printed($"{node}-audit"));
        }
    }

    /// <summary>One sample has the log from its first entry on, the other one begins with a snapshot.</summary>
    [Theory]
    [MemberData(nameof(Samples))]
    public void State_OfEachNode_HasTheDigestThatTheReleaseHad(string name)
    {
        var sample = StoredSample.Unpack(name, _files.Root);
        var cluster = sample.Printed("status").GetProperty("cluster");
        var applied = cluster.GetProperty("applied").GetInt64();

        Assert.All(sample.Nodes, node =>
            Assert.Equal(
                cluster.GetProperty("state_digest").GetString(),
                StateDigest.Of(new StoredNode(sample.SpoolOf(node)).State(applied))
            )
        );
    }

    [Theory]
    [MemberData(nameof(Samples))]
    public void SmallFiles_OfEachNode_SayWhatTheLogSays(string name)
    {
        var sample = StoredSample.Unpack(name, _files.Root);
        foreach (var id in sample.Nodes)
        {
            var state = new StoredNode(sample.SpoolOf(id)).State();
            var node = state.Nodes[new NodeId(id)];
            var promises = new PromiseFile(sample.SpoolOf(id)).Read();
            var file = CmConfigReader.Read(File.ReadAllText(Path.Combine(sample.DirectoryOf(id), "cm.cfg")));

            Assert.Equal(node.Identity, SpoolIdentity.ReadOrMake(sample.SpoolOf(id)).ToString());
            Assert.Equal(
                node.Incarnation.Value + 1,
                IncarnationFile.Next(sample.SpoolOf(id), new StoppedClock()).Value
            );
            Assert.Equal(state.Voters, promises.Voters);
            Assert.Equal(state.Pair?.Generation ?? default, promises.Generation);
            Assert.True(CanonicalText.AreOfSameFile(state.DefinitionText, CanonicalText.Render(file.Definition!)));
        }
    }

    /// <summary>What operators wanted before the upgrade.</summary>
    [Theory]
    [InlineData(StoredSample.SecondThree)]
    [InlineData(StoredSample.SecondPair)]
    [InlineData(StoredSample.ThirdThree)]
    [InlineData(StoredSample.ThirdPair)]
    [InlineData(StoredSample.FourthThree)]
    [InlineData(StoredSample.FourthPair)]
    [InlineData(StoredSample.FifthThree)]
    [InlineData(StoredSample.FifthPair)]
    public void Wishes_OfOperators_StillHold(string name)
    {
        var sample = StoredSample.Unpack(name, _files.Root);

        Assert.All(sample.Nodes, node =>
            StoredWishes.AssertHold(new StoredNode(sample.SpoolOf(node)).State(), new("n1"), new("n2"))
        );
    }

    [Theory]
    [InlineData(StoredSample.ThirdThree)]
    [InlineData(StoredSample.ThirdPair)]
    [InlineData(StoredSample.FourthThree)]
    [InlineData(StoredSample.FourthPair)]
    [InlineData(StoredSample.FifthThree)]
    [InlineData(StoredSample.FifthPair)]
    public void Wishes_SinceTheThirdRelease_KeepTheirAuthorAndEnd(string name)
    {
        var sample = StoredSample.Unpack(name, _files.Root);

        Assert.All(sample.Nodes, node =>
            StoredWishes.AssertAsPrinted(new StoredNode(sample.SpoolOf(node)).State(), sample.Printed("status"))
        );
    }

    /// <summary>An older release has to be able to read what this release writes.</summary>
    [Theory]
    [MemberData(nameof(Samples))]
    public void Promises_WrittenAgain_AreTheSameBytes(string name)
    {
        var promises = new PromiseFile(StoredSample.Unpack(name, _files.Root).SpoolOf("n1"));
        var before = File.ReadAllText(promises.FilePath);

        promises.Write(promises.Read());

        Assert.Equal(before, File.ReadAllText(promises.FilePath));
    }

    [Theory]
    [InlineData(StoredSample.Three, "n1")]
    [InlineData(StoredSample.Pair, "n2")]
    [InlineData(StoredSample.SecondThree, "n1")]
    [InlineData(StoredSample.SecondPair, "n2")]
    [InlineData(StoredSample.ThirdThree, "n1")]
    [InlineData(StoredSample.ThirdPair, "n2")]
    [InlineData(StoredSample.FourthThree, "n1")]
    [InlineData(StoredSample.FourthPair, "n2")]
    [InlineData(StoredSample.FifthThree, "n1")]
    [InlineData(StoredSample.FifthPair, "n2")]
    public void RunDirectory_OfAKilledDaemon_ListsWhatItLeft(string name, string node)
    {
        var sample = StoredSample.Unpack(name, _files.Root);
        var state = new StoredNode(sample.SpoolOf(node)).State();
        var owned = state
            .Slots.Values.Where(s => s.Owner == new NodeId(node) && s.Phase == SlotPhase.Started)
            .ToArray();
        var entries = new RunTableFile(sample.RunOf(node), StoredSample.BootId, new NodeId(node)).Read().Entries;
        using var guard = new GuardMemory(sample.RunOf(node), StoredSample.BootId);
        using var table = new GuardTable();

        Assert.NotEmpty(owned);
        Assert.Equal(
            owned.Select(s => (s.Id, s.Token)).Order(),
            entries.Where(e => e.IsSettled).Select(e => (e.Slot, e.Token)).Order()
        );
        Assert.All(entries, e =>
            Assert.Equal(state.Definition!.Resources.Single(r => r.Id == e.Slot.Resource), e.Definition)
        );
        Assert.True(table.TryLoad(guard, guard.TableNumber));
        // Since the second release, the guard also stops what uses exclusive resources.
        var hasUsers = name is not (StoredSample.Three or StoredSample.Pair);
        var topology = Topology.Of(state.Definition!);
        Assert.Equal(
            entries.Count(e => e.Definition!.IsExclusive || (hasUsers && topology.UsesExclusive(e.Slot.Resource))),
            table.Count
        );
    }

    /// <summary>For a resource that it found without a record, release 370a1c6 wrote a line without a slot, and could
    /// not read that line again.</summary>
    [Fact]
    public void RunTable_WithALineWithoutASlot_GivesItTheSlotOfThisNode()
    {
        var sample = StoredSample.Unpack(StoredSample.Three, _files.Root);
        var path = Path.Combine(sample.RunOf("n1"), RunTableFile.Name);
        File.WriteAllText(
            path,
            File.ReadAllText(path).Replace("application:worker@n1", "ip:@", StringComparison.Ordinal)
        );

        var entries = new RunTableFile(sample.RunOf("n1"), StoredSample.BootId, new NodeId("n1")).Read().Entries;

        Assert.Contains(entries, e =>
            e.Slot == new SlotId(new ResourceId(ResourceKind.Application, "worker"), new NodeId("n1"))
        );
    }

    /// <summary>The history continues where the older release left it.</summary>
    [Fact]
    public void Audit_ContinuedByThisRelease_KeepsEveryRowAndAddsNewOnes()
    {
        const string query = "select id, at_ms, event, slot, reason from events order by id";
        var spool = StoredSample.Unpack(StoredSample.Three, _files.Root).SpoolOf("n1");
        var entries = StoredEntries.Read(spool, 0);
        var next = new CommittedEntry(
            entries[^1].Index + 1,
            entries[^1].Term,
            EventCodec.Encode(
                new EventBatch(DateTimeOffset.UnixEpoch, "operator", [new(new MaintenanceEntered(), "a test")])
            )
        );
        using var audit = new AuditFile(Path.Combine(spool, AuditDatabase.FileName));
        audit.Project(entries);
        var before = audit.Query(query);

        audit.Project([.. entries, next]);

        Assert.NotEmpty(before);
        Assert.Equal(before, audit.Query(query).SkipLast(1));
        Assert.EndsWith("|a test", audit.Query(query)[^1], StringComparison.Ordinal);
        Assert.False(File.Exists(audit.Aside));
    }

    [Fact]
    public void AuthKey_OfTheRelease_IsAccepted()
    {
        var sample = StoredSample.Unpack(StoredSample.Three, _files.Root);
        var keys = sample
            .Nodes.Select(n => AuthKeyRules.KeyPathOf(Path.Combine(sample.DirectoryOf(n), "cm.cfg")))
            .ToArray();

        Assert.All(keys, k => Assert.Empty(AuthKeyRules.Check(k, File.GetUnixFileMode(k), new FileInfo(k).Length)));
        Assert.Single(keys.Select(k => Convert.ToHexString(File.ReadAllBytes(k))).Distinct());
    }

    /// <summary>A clock that is earlier than every stored incarnation.</summary>
    private sealed class StoppedClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch;
    }
}
