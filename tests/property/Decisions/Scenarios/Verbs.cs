using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Decisions.Scenarios;

/// <summary>The verbs of the story files: one line here for each, and one method that carries it out.</summary>
internal static class Verbs
{
    private static readonly SortedDictionary<string, Action<StoryRun, string[]>> Table = new(StringComparer.Ordinal)
    {
        ["config"] = (run, words) =>
            run.Tell(
                run.Cluster.Ask(new Configure(StoryRun.Definition(words[0])) { Reports = run.Cluster.View().Reports })
            ),
        ["apply"] = Apply,
        ["boot"] = (run, words) => Each(run, words, host => host.BootAnew()),
        ["restart"] = (run, words) => Each(run, words, host => host.Restart()),
        ["edit"] = Edit,
        ["upgrade"] = (run, words) => Each(run, words, host => host.Install(FeatureLevel.Newest)),
        ["install"] = (run, words) => Each(run, words[1..], host => host.Install((int)Whole(words[0]))),
        ["downgrade"] = (run, words) => Each(run, words, host => host.Install(FeatureLevel.First)),
        ["wipe"] = (run, words) => Each(run, words, host => host.Wipe()),
        ["leader"] = (run, words) => run.Cluster.Leader = run.Node(words[0]),
        ["die"] = (run, words) => Each(run, words, host => host.Die()),
        ["silent"] = (run, words) => Each(run, words, host => host.IsHeard = false),
        ["heard"] = (run, words) => Each(run, words, host => host.IsHeard = true),
        ["leave"] = (run, words) => Each(run, words, host => host.IsLeaving = true),
        ["poweroff"] = (run, words) => Each(run, words, host => host.IsLeaving = host.IsHostLeaving = true),
        ["exit"] = (run, words) => Each(run, words, host => host.Exit()),
        ["trouble"] = (run, words) => run.Cluster.Host(run.Node(words[0])).Trouble = string.Join(' ', words[1..]),
        ["well"] = (run, words) => Each(run, words, host => host.Trouble = ""),
        ["hold"] = (run, words) => Each(run, words, host => host.HoldsExclusive = true),
        ["release"] = (run, words) => Each(run, words, host => host.HoldsExclusive = false),
        ["stuck"] = (run, words) => Each(run, words, host => host.IsStuck = true),
        ["unstuck"] = (run, words) => Each(run, words, host => host.IsStuck = false),
        ["lag"] = (run, words) => Each(run, words, host => host.AppliedAt = run.Cluster.State.Version),
        ["catchup"] = (run, words) => Each(run, words, host => host.AppliedAt = null),
        ["later"] = (run, words) => run.Cluster.Now += Seconds(words[0]),
        ["clock"] = (run, words) => run.Cluster.Host(run.Node(words[0])).ClockError = Seconds(words[1]),
        ["leading"] = (run, words) => run.Cluster.LeadingFor = Seconds(words[0]),
        ["releasing"] = (run, words) => run.Cluster.ReleasingFor = Seconds(words[0]),
        ["up"] = (run, words) => run.Cluster.UpFor[run.Node(words[0])] = Seconds(words[1]),
        ["original"] = (run, words) => Original(run, words),
        ["expire"] = Expire,
        ["hear"] = Hear,
        ["push"] = Push,
        ["fail"] = (run, words) => Fail(run, words),
        ["end"] = (run, words) =>
            Marked(run, words).Runs[run.Slot(words[0])].Halt = new Halt(HaltCause.Failed, string.Join(' ', words[3..])),
        ["conflict"] = (run, words) => Conflict(run, words),
        ["unstoppable"] = (run, words) => Marked(run, words).Unstoppable.Add(run.Slot(words[0])),
        ["stoppable"] = (run, words) => Marked(run, words).Unstoppable.Remove(run.Slot(words[0])),
        ["stopping"] = (run, words) => Marked(run, words).Stopping.Add(run.Slot(words[0])),
        ["stopped"] = (run, words) => Marked(run, words).Stopping.Remove(run.Slot(words[0])),
        ["starting"] = (run, words) => Marked(run, words).Starting.Add(run.Slot(words[0])),
        ["started"] = (run, words) => Marked(run, words).Starting.Remove(run.Slot(words[0])),
        ["unstartable"] = (run, words) => Marked(run, words).Unstartable.Add(run.Slot(words[0])),
        ["startable"] = (run, words) => Marked(run, words).Unstartable.Remove(run.Slot(words[0])),
        ["mount"] = (run, words) => run.Cluster.Host(run.Node(words[2])).Mounts[run.Slot(words[0]).Resource] = words[4],
        ["umount"] = (run, words) => run.Cluster.Host(run.Node(words[2])).Mounts.Remove(run.Slot(words[0]).Resource),
        ["foreign"] = (run, words) => run.Cluster.Host(run.Node(words[2])).Foreign.Add(run.Slot(words[0]).Resource),
        ["trigger"] = (run, words) =>
            run.Cluster.Host(run.Node(words[2])).Triggers[run.Slot(words[0]).Resource] = words[4],
        ["ended"] = (run, words) => run.Cluster.Host(run.Node(words[2])).Foreign.Remove(run.Slot(words[0]).Resource),
        ["blind"] = (run, words) => Each(run, words, host => host.IsBlind = true),
        ["seeing"] = (run, words) => Each(run, words, host => host.IsBlind = false),
        ["unplug"] = (run, words) => Link(run, words, LinkFault.NoCarrier),
        ["unsettle"] = (run, words) => Link(run, words, LinkFault.Unsettled),
        ["plug"] = (run, words) => Link(run, words, null),
        ["bad"] = (run, words) => run.Cluster.Host(run.Node(words[2])).Unfit[words[0]] = string.Join(' ', words[3..]),
        ["good"] = (run, words) => run.Cluster.Host(run.Node(words[2])).Unfit.Remove(words[0]),
        ["copy"] = (run, words) => Copies(run, words, _ => { }),
        ["full"] = (run, words) => Copies(run, words, copy => copy.Fill(true)),
        ["emptied"] = (run, words) => Copies(run, words, copy => copy.Fill(false)),
        ["hang"] = (run, words) => Copies(run, words, copy => copy.Say(r => r with { IsHung = true, IsUnable = true })),
        ["last-words"] = (run, words) =>
            Copies(run, words, copy => copy.Say(r => r with { LastWords = "out of memory" })),
        ["update"] = (run, words) => Copies(run, words, copy => copy.Say(r => r with { HasReplacedProgram = true })),
        ["disk-waits"] = (run, words) =>
            Copies(run, words, copy => copy.Say(r => r with { Age = TimeSpan.FromSeconds(1) })),
        ["answer"] = (run, words) =>
            Copies(run, words, copy => copy.Say(r => r with { IsHung = false, IsUnable = false, Age = default })),
        ["crash"] = (run, words) => Copies(run, words, copy => copy.Crash()),
        ["slot"] = (run, words) => Copies(run, words, copy => copy.TakeSlot()),
        ["behind"] = (run, words) => Copies(run, words, copy => copy.Lag()),
        ["weak"] = (run, words) => Copies(run, words, copy => copy.IsWeak = true),
        ["sound"] = (run, words) => Copies(run, words, copy => copy.IsWeak = false),
        ["unconnected"] = (run, words) => Copies(run, words, copy => copy.LosePrimary()),
        ["slow"] = (run, words) => Copies(run, words, copy => copy.IsSlow = true),
        ["stall"] = (run, words) => Copies(run, words, copy => copy.Stall()),
        ["unconfirmed"] = (run, words) =>
            Copies(run, words[..3], copy => copy.Say(r => r with { Stalled = [.. words.Skip(4)] })),
        ["late"] = (run, words) => Copies(run, words, copy => copy.Say(r => r with { IsLate = true })),
        ["prompt"] = (run, words) => Copies(run, words, copy => copy.Say(r => r with { IsLate = false })),
        ["confirmed-late"] = (run, words) =>
            Copies(run, words[..3], copy => copy.Say(r => r with { Late = [.. words.Skip(4)] })),
        ["gap"] = (run, words) =>
            Copies(run, words, copy => copy.Say(r => r with { Archive = new(r.Used, 1, default) { GapBefore = 2 } })),
        ["ignoring"] = (run, words) => Copies(run, words, copy => copy.Say(r => r with { IgnoresSettings = true })),
        ["delay"] = (run, words) =>
            Copies(run, words[..3], copy =>
                copy.Say(r => r with { DelayMs = 1000 * long.Parse(words[3], CultureInfo.InvariantCulture) })
            ),
        ["without-tablespace"] = (run, words) =>
            Copies(run, words, copy => copy.Say(r => r with { IsUnable = true, LacksTablespace = true })),
        ["fed"] = (run, words) => Copies(run, words, copy => copy.Say(r => r with { ReachesLostPrimary = true })),
        ["unfed"] = (run, words) => Copies(run, words, copy => copy.Say(r => r with { ReachesLostPrimary = false })),
        ["wal"] = (run, words) =>
            Copies(run, words[..3], copy =>
                copy.Say(r => r with { End = r.End with { Position = Whole(words[3]) }, Replayed = Whole(words[^1]) })
            ),
        ["refusing"] = (run, words) => Copies(run, words, copy => copy.Say(r => r with { RefusesReplicas = true })),
        ["accepting"] = (run, words) => Copies(run, words, copy => copy.Say(r => r with { RefusesReplicas = false })),
        ["start-fails"] = (run, words) => Copies(run, words, copy => copy.Say(r => r with { FailsToStart = true })),
        ["start-works"] = (run, words) => Copies(run, words, copy => copy.Say(r => r with { FailsToStart = false })),
        ["replays"] = (run, words) =>
            Copies(run, words[..3], copy => copy.Say(r => r with { RecoveryLeft = Whole(words[3]) })),
        ["hasty"] = (run, words) => Copies(run, words, copy => copy.Say(r => r with { HasAsyncCommits = true })),
        ["site-slots"] = (run, words) =>
            Copies(run, words[..3], copy => copy.Say(r => r with { UserSlots = string.Join(' ', words.Skip(3)) })),
        ["backlog"] = (run, words) => Copies(run, words, copy => copy.Say(r => r with { IsArchiveBehind = true })),
        ["archived"] = (run, words) => Copies(run, words, copy => copy.Say(r => r with { IsArchiveBehind = false })),
        ["unproved"] = (run, words) => Copies(run, words, copy => copy.Say(r => r with { IsInForce = false })),
        ["give-up"] = (run, words) => Copies(run, words, copy => copy.Say(r => r with { HasGivenUp = true })),
        ["no-copy"] = (run, words) => run.Cluster.Host(run.Node(words[2])).Databases.Remove(words[0]),
        ["quick"] = (run, words) => Copies(run, words, copy => copy.IsSlow = false),
        ["linked"] = (run, words) => run.Cluster.GoodFor[(run.Node(words[0]), words[1])] = Seconds(words[2]),
        ["forget"] = (run, words) => run.Cluster.ExpiredFailures.Add((run.Slot(words[0]), run.Node(words[2]))),
        ["observe"] = (run, _) => run.Tell(run.Cluster.Observe()),
        ["react"] = (run, _) => run.Cluster.React(),
        ["run"] = (run, _) => run.Tell(run.Cluster.Settle()),
        ["quietly"] = (run, words) => Quietly(run, words),
        ["pair"] = (run, _) => run.Cluster.Pair = new(),
        ["alone"] = Alone,
        ["unwatched"] = (run, _) => run.Cluster.Pair = run.Cluster.Pair! with { HasWatched = false },
        ["lost"] = (run, words) =>
            run.Cluster.Pair = run.Cluster.Pair! with
            {
                Lost = new(Whole(words[1]), new(words[0]), new(Whole(words[2]))),
            },
        ["command"] = (run, words) => run.Tell(run.Cluster.Ask(Commands.Parse(run, words))),
        ["dry-run"] = (run, words) => DryRunVerb.Run(run, Commands.Parse(run, words)),
        ["steps"] = (run, words) => DryRunVerb.WriteSteps(run, Commands.Parse(run, words)),
        ["forecast"] = (run, words) => DryRunVerb.WriteSteps(run, new Configure(StoryRun.Definition(words[0]))),
        ["why"] = (run, words) =>
            WhyVerb.Run(run, words[0], isPast: words is [_, "then"], isVerbose: words is not [_, "briefly"]),
        ["drbd"] = DiskVerb.Set,
        ["look"] = DiskVerb.Look,
        ["recover"] = (run, words) => run.Cluster.Recover(run.Node(words[0]), [.. words[2..].Select(run.Node)]),
        ["disks"] = (run, _) => DiskVerb.Run(run),
        ["databases"] = (run, _) => PostgresVerb.Run(run),
        ["health"] = (run, _) => PostgresVerb.WriteHealth(run),
        ["findings"] = (run, words) => WriteFindings(run, words[0]),
        ["event"] = (run, words) => RawEvents.Append(run, words),
    };

    public static void Run(StoryRun run, string line)
    {
        if (line.StartsWith('#'))
            return;
        var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        Assert.True(
            Table.TryGetValue(words[0], out var verb),
            $"unknown verb in '{line}'; known: {string.Join(' ', Table.Keys)}"
        );
        verb(run, words[1..]);
    }

    private static void Each(StoryRun run, string[] names, Action<ModelHost> action)
    {
        foreach (var name in names)
            action(run.Cluster.Host(run.Node(name)));
    }

    /// <summary><c>edit three-without-db on n1 n2</c>: these nodes now have that file, and their daemons
    /// restart.</summary>
    private static void Edit(StoryRun run, string[] words) => Each(run, words[2..], host =>
        {
            host.Edited = new EditedFile(
                StoryRun.Definition(words[0]),
                $"the file {words[0]}",
                run.Cluster.State.ConfiguredAt
            );
            host.Restart();
        });

    /// <summary><c>apply three [after INDEX]</c>: as <c>config</c>, with the text of the file.</summary>
    private static void Apply(StoryRun run, string[] words) =>
        run.Tell(
            run.Cluster.Ask(
                new Configure(StoryRun.Definition(words[0]), StoryRun.Text(words[0]))
                {
                    Reports = run.Cluster.View().Reports,
                    After = words is [_, "after", var index] ? new LogIndex(Whole(index)) : LogIndex.None,
                }
            )
        );

    /// <summary><c>unplug eth0 of n1 n2</c>.</summary>
    private static void Link(StoryRun run, string[] words, LinkFault? fault)
    {
        foreach (var name in words[2..])
        {
            var links = run.Cluster.Host(run.Node(name)).Links;
            if (fault is { } what)
                links[words[0]] = what;
            else
                links.Remove(words[0]);
        }
    }

    /// <summary><c>data shop on n1 n2</c>: the copies of a database on these nodes.</summary>
    private static void Copies(StoryRun run, string[] words, Action<ModelCopy> action)
    {
        foreach (var name in words[2..])
        {
            var copies = run.Cluster.Host(run.Node(name)).Databases;
            if (!copies.TryGetValue(words[0], out var copy))
                copies[words[0]] = copy = new(words[0], run.Node(name));
            action(copy);
        }
    }

    /// <summary><c>findings service:web@n1</c>: what the leader's status reports about the slot.</summary>
    private static void WriteFindings(StoryRun run, string slot)
    {
        foreach (var finding in Health.About(LeaderSight.Status(run, LeaderSight.Of(run)), slot))
            run.Write($"{finding.Severity}: {finding.Text}");
    }

    /// <summary><c>quietly run</c>: carries out the verb without writing its events.</summary>
    private static void Quietly(StoryRun run, string[] words)
    {
        run.IsQuiet = true;
        Run(run, string.Join(' ', words));
        run.WriteEvents();
        run.IsQuiet = false;
    }

    /// <summary><c>alone n2 [by operator:ann]</c>: the node begins a generation, confirmed by the arbitrator or by an
    /// operator.</summary>
    private static void Alone(StoryRun run, string[] words)
    {
        run.Cluster.Pair = run.Cluster.Pair! with { ConfirmedBy = string.Join(' ', words.Skip(2)) };
        run.Cluster.GoAlone(run.Node(words[0]));
    }

    /// <summary><c>original n3 [by n1 n2]</c>: the nodes that get answers of the DataReel Cluster Manager from the host
    /// of n3; none: that host is silent.</summary>
    private static void Original(StoryRun run, string[] words)
    {
        var node = new NodeId(words[0]);
        foreach (var host in run.Cluster.Hosts.Values)
        {
            if (words.Skip(2).Contains(host.Id.Value))
                host.Originals.Add(node);
            else
                host.Originals.Remove(node);
        }
    }

    /// <summary><c>expire n1 by n2 n3 [in 7]</c>.</summary>
    private static void Expire(StoryRun run, string[] words)
    {
        var node = run.Node(words[0]);
        var inAt = Array.IndexOf(words, "in");
        var round =
            inAt < 0
                ? run.Cluster.State.Nodes[node].Round
                : new LogIndex(long.Parse(words[inAt + 1], CultureInfo.InvariantCulture));
        foreach (var voter in words[2..(inAt < 0 ? words.Length : inAt)])
            run.Cluster.Host(run.Node(voter)).Expiries[node] = new Expiry(node, round, false);
    }

    /// <summary><c>hear n1 by n2 n3</c>: the voters have still expired n1, but receive its messages again.</summary>
    private static void Hear(StoryRun run, string[] words)
    {
        var node = run.Node(words[0]);
        foreach (var voter in words[2..])
        {
            var expiries = run.Cluster.Host(run.Node(voter)).Expiries;
            expiries[node] = expiries[node] with { IsHeard = true };
        }
    }

    /// <summary><c>push sites of filesystem:data@n1 to n1 [fails]</c>: a push by the owner of the slot.</summary>
    private static void Push(StoryRun run, string[] words)
    {
        var slot = run.Cluster.State.Slots[run.Slot(words[2])];
        run.Tell(
            run.Cluster.Ask(
                new ReportPush(
                    words[0],
                    slot.Id,
                    slot.Token,
                    slot.Owner!.Value,
                    run.Node(words[4]),
                    words.Length == 5,
                    "3 files"
                )
            )
        );
    }

    /// <summary><c>fail service:web@n1 on n1 [times]</c>.</summary>
    private static void Fail(StoryRun run, string[] words)
    {
        var (host, slot) = (Marked(run, words), run.Slot(words[0]));
        var ran = host.Runs[slot];
        if (host.Starting.Contains(slot))
            ran.Phase = RunPhase.Starting;
        ran.Failures += words.Length > 3 ? int.Parse(words[3], CultureInfo.InvariantCulture) : 1;
        ran.Detail = "exit status 1";
        ran.IsConflict = false;
    }

    /// <summary><c>conflict ip:web1@n1 on n1 [times]</c>: another host answers for the address.</summary>
    private static void Conflict(StoryRun run, string[] words)
    {
        Fail(run, words);
        var ran = Marked(run, words).Runs[run.Slot(words[0])];
        (ran.IsConflict, ran.Detail) = (true, "answered by 02:00:00:00:00:07");
    }

    private static ModelHost Marked(StoryRun run, string[] words) => run.Cluster.Host(run.Node(words[2]));

    private static long Whole(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    private static TimeSpan Seconds(string text) =>
        TimeSpan.FromSeconds(double.Parse(text.TrimEnd('s'), CultureInfo.InvariantCulture));
}
