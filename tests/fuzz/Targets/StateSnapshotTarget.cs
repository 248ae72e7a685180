using System.Security.Cryptography;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using MessagePack;

namespace Drcm.Fuzz.Targets;

/// <summary>A complete state, with wrong and with valid digests.</summary>
internal sealed class StateSnapshotTarget : FuzzTarget
{
    private const int HeadBytes = 2 + 2 + SHA256.HashSizeInBytes;
    private readonly byte[] _sample;

    public StateSnapshotTarget()
        : base("state-snapshot")
    {
        using var text = new StreamReader(
            typeof(ConfigTarget).Assembly.GetManifestResourceStream("cm_2_node_example.cfg")!
        );
        var definition = CmConfigReader.Read(text.ReadToEnd()).Definition!;
        var (node, slot) = (definition.Nodes[0].Id, new SlotId(definition.Resources[0].Id, definition.Nodes[0].Id));
        ClusterEvent[] events =
        [
            new ClusterConfigured(CanonicalText.Render(definition)),
            new NodeStarted(node, new(7), "boot", "identity"),
            new NodeUp(node, new(7)),
            new SlotAssigned(slot, node),
            new ResourceFailed(slot, new(4), new(7), 1, "exit status 1"),
            new MaintenanceEntered(),
        ];
        var state = ClusterState.Empty;
        for (var index = 0; index < events.Length; index++)
        {
            state = Transition
                .Apply(
                    state,
                    new LogIndex(index + 1),
                    new(DateTimeOffset.UnixEpoch, "node:n1", [new(events[index], "because")])
                )
                .State;
        }

        _sample = StateSnapshot.Encode(state);
    }

    /// <summary>A state contains its definition in decoded form.</summary>
    public override long AllocationMax(int inputBytes) => 64L * 1024 * 1024;

    public override byte[] Sample(SplitMix64 random) => [.. _sample];

    public override byte[] Seal(byte[] input)
    {
        if (input.Length > HeadBytes)
        {
            try
            {
                using var reader = new MessagePackReader(input.AsMemory(HeadBytes));
                SHA256.HashData(reader.ReadBinary()).CopyTo(input.AsSpan(4));
            }
            catch (MessagePackSerializationException)
            {
                // The input no longer has a body whose digest could be corrected.
            }
        }

        return input;
    }

    public override void Feed(byte[] input)
    {
        try
        {
            var again = StateSnapshot.Encode(StateSnapshot.Decode(input));
            Require(
                StateSnapshot.Encode(StateSnapshot.Decode(again)).AsSpan().SequenceEqual(again),
                "what was read is written otherwise"
            );
        }
        catch (StateSnapshotException)
        {
            // This exception is documented.
        }
    }

    /// <summary>Mistake: assumes that the body is complete.</summary>
    public override void FeedBroken(byte[] input)
    {
        if (input is [0x93, 1, 0xC4, 0x20, ..])
        {
            using var reader = new MessagePackReader(input.AsMemory(4));
            _ = reader.ReadRaw(SHA256.HashSizeInBytes);
            _ = reader.ReadBinary();
        }
    }
}
