using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.Property.Tests.Leases.KeepAlive;

/// <summary>Generates keep-alives and their answers with arbitrary content.</summary>
internal static class RandomMessages
{
    public static Generation Later => new(2, new NodeId("n2"), new Incarnation(5));

    /// <summary>A message with every field that this release knows.</summary>
    public static Message Whole(SplitMix64 random)
    {
        var message = AnyMessage(random) with { Generation = Later };
        return message is AnswerMessage answer
            ? answer with
            {
                IsDiscarded = true,
                Outlived = new Incarnation(9),
                Report = AnyReport(random, message.From, message.FromIncarnation, message.To),
            }
            : message;
    }

    public static Message AnyMessage(SplitMix64 random)
    {
        var from = new NodeId(AnyText(random, 12));
        var incarnation = new Incarnation(AnyNumber(random));
        var to = new NodeId(AnyText(random, 12));
        var echo = new Incarnation(AnyNumber(random));
        var generation = random.Chance(0.5) ? default : new Generation(1 + AnyNumber(random) / 2, from, incarnation);
        if (random.Chance(0.5))
        {
            return new AnswerMessage(
                from,
                incarnation,
                to,
                echo,
                AnyNumber(random),
                AnyNumber(random),
                (AnswerKind)random.Below(7),
                AnyExpiries(random)
            )
            {
                Generation = generation,
                Report = random.Chance(0.5) ? AnyReport(random, from, incarnation, to) : null,
                IsDiscarded = random.Chance(0.2),
            };
        }
        return new KeepAliveMessage(
            from,
            incarnation,
            to,
            echo,
            AnyNumber(random),
            AnyReport(random, from, incarnation, to)
        )
        {
            Generation = generation,
        };
    }

    private static NodeReport AnyReport(SplitMix64 random, NodeId from, Incarnation incarnation, NodeId home) =>
        new()
        {
            Node = from,
            Incarnation = incarnation,
            BootId = AnyText(random, 40),
            Applied = new LogIndex(AnyNumber(random)),
            Epoch = new LogIndex(AnyNumber(random)),
            ConfigDigest = AnyText(random, 64),
            EditedAfter = new LogIndex(random.Below(2) * random.Below(1000)),
            IsLeaving = random.Chance(0.5),
            IsHostLeaving = random.Chance(0.5),
            Trouble = AnyText(random, 60),
            HoldsExclusive = random.Chance(0.5),
            IsDeafToYou = random.Chance(0.2),
            Slots =
            [
                .. Enumerable
                    .Range(0, random.Below(6))
                    .Select(_ => new SlotReport(
                        new SlotId(new ResourceId((ResourceKind)random.Below(5), AnyText(random, 9)), home),
                        new LogIndex(AnyNumber(random)),
                        (RunPhase)random.Below(5),
                        random.Below(100),
                        AnyText(random, 240)
                    )
                    {
                        IsConflict = random.Chance(0.2),
                        Degraded = random.Chance(0.2) ? AnyText(random, 60) : null,
                        WaitsFor = random.Chance(0.2)
                            ? new ResourceId((ResourceKind)random.Below(5), AnyText(random, 9))
                            : null,
                        Halt = random.Chance(0.2) ? new Halt((HaltCause)random.Below(3), AnyText(random, 60)) : null,
                    }),
            ],
            Expiries = AnyExpiries(random),
            Release = AnyText(random, NodeReport.ReleaseCharsMax),
            Level = random.Below(9),
            MountsSeenFor = new LogIndex(AnyNumber(random)),
            Mounts =
            [
                .. Enumerable
                    .Range(0, random.Below(4))
                    .Select(_ => new MountReport(AnyText(random, 9), AnyText(random, MountReport.PointCharsMax))),
            ],
            IsForeignOpen = random.Chance(0.5),
            Foreign =
            [
                .. Enumerable
                    .Range(0, random.Below(4))
                    .Select(_ => new ResourceId((ResourceKind)random.Below(5), AnyText(random, 9))),
            ],
            Triggers =
            [
                .. Enumerable
                    .Range(0, random.Below(3))
                    .Select(_ => new TriggerReport(
                        new ResourceId((ResourceKind)random.Below(5), AnyText(random, 9)),
                        AnyText(random, 60)
                    )),
            ],
            Addresses =
            [
                .. Enumerable
                    .Range(0, random.Below(4))
                    .Select(_ => new AddressReport(
                        AnyText(random, 15),
                        (AddressTrouble)random.Below(6),
                        AnyText(random, 200)
                    )),
            ],
            Links =
            [
                .. Enumerable
                    .Range(0, random.Below(4))
                    .Select(_ => new LinkReport(AnyText(random, 15), (LinkFault)random.Below(5))),
            ],
            Originals = [.. Enumerable.Range(0, random.Below(3)).Select(_ => new NodeId(AnyText(random, 9)))],
            Gateways = AnyText(random, 15),
            Inherited = random.Chance(0.5) ? random.Below(9) : null,
            IsTroubleOver = random.Chance(0.5),
            Flushes = random.Chance(0.5) ? new FlushReport(new(random.Below(9999)), new(random.Below(9999))) : null,
            CanGoAlone = random.Chance(0.5),
            Losses = random.Chance(0.5) ? [] : [new(new NodeId("n2"), random.Below(101), true, AnyText(random, 15))],
            FormerStoodStillFor = new TimeSpan(random.Chance(0.5) ? AnyNumber(random) : 0),
            Databases = [.. Enumerable.Range(0, random.Below(3)).Select(_ => AnyCopy(random))],
            Disks =
            [
                .. Enumerable
                    .Range(0, random.Below(3))
                    .Select(_ => new DiskReport(AnyText(random, 9), AnyText(random, 9), AnyText(random, 9))
                    {
                        IsGuarded = true,
                        IsPrimary = random.Chance(0.5),
                        Size = AnyNumber(random),
                        OutOfSync = AnyNumber(random),
                        ChangedAt = DateTimeOffset.UnixEpoch.AddSeconds(random.Below(1000)),
                    }),
            ],
            Copies =
            [
                .. Enumerable
                    .Range(0, random.Below(3))
                    .Select(_ => new CopyReport(
                        AnyText(random, 9),
                        new LogIndex(AnyNumber(random)),
                        DateTimeOffset.UnixEpoch.AddSeconds(random.Below(1000)),
                        DateTimeOffset.UnixEpoch.AddSeconds(random.Below(1000)),
                        random.Chance(0.5)
                    )),
            ],
        };

    private static ReplicaReport AnyCopy(SplitMix64 random) =>
        new(
            AnyText(random, 9),
            AnyText(random, 9),
            (ReplicaRole)random.Below(4),
            new WalEnd(random.Below(99), AnyNumber(random))
        )
        {
            Entry = new LogIndex(AnyNumber(random)),
            Used = new LogIndex(AnyNumber(random)),
            IsSilent = random.Chance(0.5),
            IsUnable = random.Chance(0.5),
            Receipt = (StreamState)random.Below(3),
            IsInForce = random.Chance(0.5),
            InForceSince = AnyNumber(random),
            Flushed = [.. Enumerable.Range(0, random.Below(3)).Select(_ => AnyText(random, 9))],
            Replayed = AnyNumber(random),
            DelayMs = random.Chance(0.5) ? AnyNumber(random) : null,
            Copied = random.Chance(0.5) ? random.Below(101) : null,
            UserSlots = AnyText(random, 9),
            Backups = new BackupState(
                random.Chance(0.5) ? DateTimeOffset.UnixEpoch.AddDays(2) : null,
                random.Chance(0.5) ? DateTimeOffset.UnixEpoch.AddDays(1) : null,
                random.Chance(0.5) ? AnyText(random, 9) : null
            ),
            Settings = new ReplicaSettings(
                AnyText(random, 9),
                "",
                AnyText(random, 9),
                AnyText(random, 9),
                HasLowerLimit: true
            ),
            IgnoresSettings = random.Chance(0.5),
            LacksTablespace = random.Chance(0.5),
            ReachesLostPrimary = random.Chance(0.5),
            FailsToStart = random.Chance(0.5),
            RefusesReplicas = random.Chance(0.5),
            IsHandingOver = random.Chance(0.5),
            WasUnmanaged = random.Chance(0.5),
            RecoveryLeft = random.Chance(0.5) ? 1L << 34 : 0,
            Age = TimeSpan.FromSeconds(random.Below(3)),
        };

    private static ImmutableArray<Expiry> AnyExpiries(SplitMix64 random) =>
        [
            .. Enumerable
                .Range(0, random.Below(4))
                .Select(_ => new Expiry(
                    new NodeId(AnyText(random, 9)),
                    new LogIndex(AnyNumber(random)),
                    random.Chance(0.5)
                )),
        ];

    private static long AnyNumber(SplitMix64 random) => (long)(random.Next() >> random.Between(1, 64));

    private static string AnyText(SplitMix64 random, int charsMax) =>
        string.Concat(
            Enumerable
                .Range(0, random.Below(charsMax + 1))
                .Select(_ => (char)random.Between(32, random.Chance(0.1) ? 0x2000 : 127))
        );

    public static byte[] AnyBytes(SplitMix64 random, int count)
    {
        var bytes = new byte[count];
        for (var i = 0; i < count; i++)
            bytes[i] = (byte)random.Next();
        return bytes;
    }
}
