using System.Runtime.CompilerServices;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using FsCheck.Xunit;
using MessagePack;
using Xunit;

namespace Drcm.Property.Tests.Events;

public sealed class EventCodecTests
{
    public static TheoryData<string> Names() => [.. EventNames.All, .. EventSamples.Grown.Keys];

    [Fact]
    public void All_EveryEventType_HasOneStoredNameAndOneSample()
    {
        var types = typeof(ClusterEvent)
            .Assembly.GetTypes()
            .Where(t => t.IsSubclassOf(typeof(ClusterEvent)))
            .ToHashSet();

        Assert.Equal(types, EventTable.All.Select(e => e.Record).ToHashSet());
        Assert.Equal(EventNames.All.Length, EventNames.All.Distinct().Count());
        Assert.Equal(EventNames.All, EventSamples.All.Select(EventNames.Of));
    }

    [Fact]
    public void All_EveryEvent_IsDocumented()
    {
        var documented = File.ReadAllText(Path.Combine(Folder(), "../../../../../../docs/events.md"));

        Assert.All(EventNames.All, e => Assert.Contains($"`{e}`", documented, StringComparison.Ordinal));
    }

    [Fact]
    public void All_EventsThatTheFirstReleaseLacks_HaveALevel() =>
        Assert.All(EventTable.All.SkipWhile(e => e != ClusterEventTypes.FeaturesEnabled), e =>
            Assert.True(
                e.Level is > FeatureLevel.First and <= FeatureLevel.Newest,
                $"{e.Name}: write the feature level of its release at the end of its row in {nameof(EventTable)}"
            )
        );

    [Theory]
    [MemberData(nameof(Names))]
    public void Decode_StoredByTheFirstRelease_GivesTheSampleForEver(string name)
    {
        var sample = EventSamples.Grown.GetValueOrDefault(name)
            ?? EventSamples.All.Single(e => EventNames.Of(e) == name);
        var encoded = EventCodec.Encode(EventSamples.Batch(sample));
        var path = Path.Combine(Folder(), $"{name}.hex");
        if (Environment.GetEnvironmentVariable("DRCM_REWRITE") == "1" && !File.Exists(path))
            File.WriteAllText(path, Convert.ToHexStringLower(encoded) + "\n");

        var stored = Convert.FromHexString(File.ReadAllText(path).Trim());

        Assert.Equal(encoded, stored);
        Assert.Equal(encoded, EventCodec.Encode(EventCodec.Decode(stored)));
    }

    [Fact]
    public void Decode_FieldsOfALaterRelease_AreSkipped()
    {
        var decoded = EventCodec.Decode(Handmade("node.activated", extra: 2));

        Assert.Equal(new NodeActivated(new("n1")), decoded.Events.Single().Event);
    }

    [Fact]
    public void Decode_EventOfALaterRelease_IsRefusedByName()
    {
        var refusal = Assert.Throws<UnknownEventException>(() => EventCodec.Decode(Handmade("node.painted", extra: 0)));

        Assert.Equal("node.painted", refusal.EventName);
    }

    [Fact]
    public void Decode_FeaturesOfALaterRelease_AreRefusedWithBothLevels()
    {
        var refusal = Assert.Throws<UnknownEventException>(() =>
            EventCodec.Decode(EventCodec.Encode(EventSamples.Batch(new FeaturesEnabled(FeatureLevel.Newest + 1))))
        );

        Assert.Equal("features.enabled", refusal.EventName);
        Assert.Contains(
            $"level {FeatureLevel.Newest + 1}, and this release knows those up to level {FeatureLevel.Newest}",
            refusal.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Decode_FieldMissing_IsCorrupt() =>
        Assert.Throws<CorruptEventException>(() => EventCodec.Decode(Handmade("slot.assigned", extra: 0)));

    [Fact]
    public void Encode_TextBeyondItsBound_IsRefused() =>
        Assert.Throws<ArgumentException>(() =>
            EventCodec.Encode(EventSamples.Batch(new AlertSent(new string('x', 5000))))
        );

    [Fact]
    public void Decode_DefinitionOfMegabytes_ComesBackFromOneEntry()
    {
        var text = string.Concat(
            Enumerable.Range(0, 40_000).Select(i => $"a{i}, 10.0.{i / 256}.{i % 256}, 255.255.0.0, eth0, ip.sh\n")
        );

        var stored = EventCodec.Encode(EventSamples.Batch(new ClusterConfigured(text)));

        Assert.InRange(stored.Length, 1, 1024 * 1024);
        Assert.Equal(new ClusterConfigured(text), EventCodec.Decode(stored).Events.Single().Event);
    }

    [Property(MaxTest = 500)]
    public void Decode_AnyBytes_NeverFailsInAnotherWay(byte[] bytes) => Try(bytes);

    [Property(MaxTest = 500)]
    public void Decode_MutatedBatch_NeverFailsInAnotherWay(int at, byte value, ushort length)
    {
        var bytes = EventCodec.Encode(EventSamples.Batch(EventSamples.All));
        bytes[(int)((uint)at % (uint)bytes.Length)] = value;
        Try(bytes);
        Try(bytes[..(length % bytes.Length)]);
    }

    private static void Try(byte[] bytes)
    {
        try
        {
            EventCodec.Encode(EventCodec.Decode(bytes));
        }
        catch (CorruptEventException) { }
        catch (UnknownEventException) { }
    }

    private static byte[] Handmade(string name, int extra)
    {
        using var w = new MessagePackWriter();
        w.WriteArrayHeader(4 + extra);
        w.WriteInt32(1);
        w.WriteInt64(0L);
        w.WriteString("node:n1");
        w.WriteArrayHeader(1);
        w.WriteArrayHeader(4 + extra);
        w.WriteString(name);
        w.WriteArrayHeader(1 + extra);
        w.WriteString("n1");
        for (var i = 0; i < extra; i++)
            w.WriteString("later");
        w.WriteString("because");
        w.WriteNil();
        for (var i = 0; i < extra; i++)
            w.WriteInt32(12);
        for (var i = 0; i < extra; i++)
            w.WriteBoolean(true);
        return w.ToArray();
    }

    private static string Folder([CallerFilePath] string here = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "..", "testdata", "statemachine", "events", "2.0"));
}
