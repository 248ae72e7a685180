using System.Security.Cryptography;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Xunit;
using static Drcm.Property.Tests.Leases.KeepAlive.RandomMessages;

namespace Drcm.Property.Tests.Leases.KeepAlive;

public sealed class MessageCodecTests
{
    private const int Runs = 300;

    private static readonly byte[] Key = AuthKeys.Derive(new byte[64]).KeepAlive;
    private static readonly MessageCodec Codec = new(Key);

    [Fact]
    public void TryDecode_WhatEncodeMade_IsTheSameMessage()
    {
        var random = new SplitMix64(1);
        for (var i = 0; i < Runs; i++)
        {
            var message = AnyMessage(random);
            Assert.True(Codec.TryDecode(Codec.Encode(message), out var decoded, out var reason));
            Assert.Equal(RejectReason.None, reason);
            Assert.Equal(Story(message), Story(decoded));
        }
    }

    /// <summary>Nodes of two releases exchange messages, so a field that only the later release knows is left out while
    /// it is empty.</summary>
    [Fact]
    public void Encode_AMessageWithoutLaterFields_GivesTheBytesOfEarlierReleases()
    {
        var slot = new SlotReport(
            new SlotId(new ResourceId(ResourceKind.Service, "web"), new("n1")),
            new(9),
            RunPhase.Started,
            1,
            "exit code 1"
        );
        var report = new NodeReport
        {
            Node = new("n1"),
            Incarnation = new(3),
            BootId = "boot",
            Applied = new(12),
            Epoch = new(8),
            ConfigDigest = "digest",
            Slots = [slot],
            Expiries = [new Expiry(new("n3"), new(7), true)],
            Identity = "spool",
            MountsSeenFor = new(2),
            Mounts = [new MountReport("disk", "/srv")],
            Crontabs =
            [
                new CrontabReport(
                    new SlotId(new ResourceId(ResourceKind.Cron, "jobs"), new("n1")),
                    new(6),
                    CrontabNews.Missed,
                    60,
                    120,
                    2,
                    "two runs"
                ),
            ],
        };
        var answer = new AnswerMessage(
            new("n2"),
            new(4),
            new("n1"),
            new(3),
            6,
            5,
            AnswerKind.RefusedDown,
            report.Expiries
        );

        Assert.Equal(
            "9701a26e3103a26e320405dc0012a26e3103a4626f6f740c08a6646967657374c2c2919702a3776562a26e31090101ab"
                + "6578697420636f646520319193a26e3307c3a573706f6f6c9198a46a6f6273a26e3106003c7802a874776f2072756e73"
                + "a0c2ba322e302e302d6465762b33373061316336206f72206f6c64657201029192a46469736ba42f737276",
            Body(new KeepAliveMessage(new("n1"), new(3), new("n2"), new(4), 5, report))
        );
        Assert.Equal("9902a26e3204a26e31030605049193a26e3307c3", Body(answer));
        Assert.Equal("9c02a26e3204a26e31030605049193a26e3307c3c0c0c3", Body(answer with { IsDiscarded = true }));

        static string Body(Message message) => Convert.ToHexStringLower(Codec.Encode(message)[5..^32]);
    }

    [Fact]
    public void TryDecode_AnyByteChanged_IsRejected()
    {
        var random = new SplitMix64(2);
        for (var i = 0; i < 20; i++)
        {
            var bytes = Codec.Encode(AnyMessage(random));
            for (var at = 0; at < bytes.Length; at++)
            {
                var damaged = bytes.ToArray();
                damaged[at] ^= (byte)random.Between(1, 256);
                Assert.False(Codec.TryDecode(damaged, out var message, out var reason));
                Assert.Null(message);
                Assert.NotEqual(RejectReason.None, reason);
            }
        }
    }

    [Fact]
    public void TryDecode_Truncated_IsRejected()
    {
        var bytes = Codec.Encode(AnyMessage(new SplitMix64(3)));
        for (var length = 0; length < bytes.Length; length++)
            Assert.False(Codec.TryDecode(bytes.AsSpan(0, length), out _, out _));
    }

    [Fact]
    public void TryDecode_ArbitraryBytes_NeverThrows()
    {
        var random = new SplitMix64(4);
        for (var i = 0; i < Runs; i++)
            Assert.False(Codec.TryDecode(AnyBytes(random, random.Below(400)), out _, out _));
    }

    [Fact]
    public void TryDecode_ArbitraryBodyWithGoodSignature_NeverThrows()
    {
        var random = new SplitMix64(5);
        for (var i = 0; i < Runs * 10; i++)
        {
            Codec.TryDecode(Signed(AnyBytes(random, 1 + random.Below(60))), out _, out var reason);
            Assert.True(reason is RejectReason.None or RejectReason.Malformed);
        }
    }

    [Fact]
    public void TryDecode_BodyCutOrChangedUnderGoodSignature_NeverThrows()
    {
        var random = new SplitMix64(6);
        for (var i = 0; i < Runs * 10; i++)
        {
            var body = Codec.Encode(AnyMessage(random))[5..^32];
            if (random.Chance(0.5))
                body = body[..(1 + random.Below(body.Length))];
            else
                body[random.Below(body.Length)] = (byte)random.Below(256);
            Codec.TryDecode(Signed(body), out _, out _);
        }
    }

    [Fact]
    public void TryDecode_DeeplyNestedUnknownField_IsSkippedWithoutRecursion()
    {
        var body = Codec.Encode(Whole(new SplitMix64(7)))[5..^32];
        body[0]++; // One field more than this version knows: tens of thousands of arrays within each other.
        Assert.True(Codec.TryDecode(Signed([.. body, .. Enumerable.Repeat((byte)0x91, 50_000), 0x01]), out _, out _));
        Assert.False(
            Codec.TryDecode(Signed([.. body, .. Enumerable.Repeat((byte)0x91, 50_000)]), out _, out var reason)
        );
        Assert.Equal(RejectReason.Malformed, reason);
    }

    [Fact]
    public void TryDecode_FieldsOfALaterRelease_AreSkipped()
    {
        var message = Whole(new SplitMix64(7));
        var body = Codec.Encode(message)[5..^32];
        body[0]++;
        Assert.True(Codec.TryDecode(Signed([.. body, 0x92, 0x01, 0xC0]), out var decoded, out _));
        Assert.Equal(Story(message), Story(decoded));
    }

    [Fact]
    public void TryDecode_OtherVersion_SaysSo()
    {
        var bytes = Codec.Encode(AnyMessage(new SplitMix64(8)));
        bytes[4] = 2;
        Assert.False(Codec.TryDecode(bytes, out _, out var reason));
        Assert.Equal(RejectReason.UnknownVersion, reason);
    }

    [Fact]
    public void TryDecode_OtherKey_IsABadSignature()
    {
        var bytes = Codec.Encode(AnyMessage(new SplitMix64(9)));
        Assert.False(new MessageCodec(AuthKeys.Derive(new byte[65]).KeepAlive).TryDecode(bytes, out _, out var reason));
        Assert.Equal(RejectReason.BadSignature, reason);
    }

    /// <summary>A node that was absent when the key was rotated can read the refusal. A sender that has neither key
    /// gets no answer.</summary>
    [Fact]
    public void EncodeAnswer_ToAQuestionOfAnOlderKey_IsSignedWithThatOne()
    {
        var (old, present) = (AuthKeys.Derive(new byte[65]).KeepAlive, Key);
        var question = new MessageCodec(old).Encode(AnyMessage(new SplitMix64(11)));
        var refusal = new AnswerMessage(new("n3"), new(2), new("n1"), new(1), 1, 1, AnswerKind.RefusedDown, [])
        {
            Generation = Later,
            IsDiscarded = true,
        };

        var answer = new MessageCodec(present, old).EncodeAnswer(refusal, question);

        Assert.True(new MessageCodec(old).TryDecode(answer, out var decoded, out _));
        Assert.Equal(Story(refusal), Story(decoded));
        Assert.Null(Codec.EncodeAnswer(refusal, question));
    }

    [Fact]
    public void TryDecode_Oversized_SaysSo()
    {
        Assert.False(Codec.TryDecode(new byte[MessageCodec.BytesMax + 1], out _, out var reason));
        Assert.Equal(RejectReason.Oversized, reason);
    }

    [Fact]
    public void Derive_TwoUses_HaveUnrelatedKeys()
    {
        var keys = AuthKeys.Derive(new byte[64]);
        Assert.NotEqual(keys.KeepAlive, keys.Tls);
        Assert.Equal(keys.KeepAlive, AuthKeys.Derive(new byte[64]).KeepAlive);
        Assert.Throws<ArgumentException>(() => AuthKeys.Derive(new byte[AuthKeys.AuthKeyBytesMin - 1]));
    }

    [Fact]
    public void Admit_EveryNumber_CountsOnceAndOnlyWithinTheWindow()
    {
        var random = new SplitMix64(10);
        var window = new SequenceWindow();
        var seen = new HashSet<long>();
        long newest = 0;
        for (var i = 0; i < 20_000; i++)
        {
            var sequence = Math.Max(-1, newest + random.Between(-1200, random.Chance(0.01) ? 3000 : 40));
            var expected = sequence > 0 && sequence > newest - SequenceWindow.Width && seen.Add(sequence);
            Assert.Equal(expected, window.TryAdmit(sequence));
            newest = Math.Max(newest, sequence);
        }
    }

    private static byte[] Signed(byte[] body)
    {
        byte[] signed = [.. "DRKA"u8, MessageCodec.Version, .. body];
        return [.. signed, .. HMACSHA256.HashData(Key, signed)];
    }

    /// <summary>Text of all fields, because records with arrays are compared by reference.</summary>
    private static string Story(Message message) =>
        message switch
        {
            KeepAliveMessage k =>
                $"{k with { Report = k.Report with { Slots = [], Expiries = [], Mounts = [], Originals = [] } }} "
                    + $"{Story(k.Report)}",
            AnswerMessage a => $"{a with { Expiries = [], Report = null }} {string.Join(',', a.Expiries)} "
                + $"{(a.Report is { } report ? Story(report) : "")}",
            _ => "",
        };

    private static string Story(NodeReport report) =>
        $"{report with { Slots = [], Expiries = [], Mounts = [], Originals = [] }} "
        + $"{string.Join(',', report.Slots)}|{string.Join(',', report.Expiries)}|{string.Join(',', report.Mounts)}"
        + $"|{string.Join(',', report.Originals)}|"
        + string.Join(',', report.Databases.Select(d => $"{d} {string.Join(' ', d.Flushed)}"))
        + string.Join(',', report.Disks)
        + string.Join(',', report.Copies);
}
