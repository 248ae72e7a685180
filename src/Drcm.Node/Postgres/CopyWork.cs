using System.Diagnostics;
using Drcm.StateMachine;
using Drcm.StateMachine.Databases;

namespace Drcm.Node.Postgres;

/// <summary>Carries out one order at a time.</summary>
internal sealed class CopyWork(CopySite site, LocalSession local, MaintenanceHold hold, CopyCare care)
{
    /// <summary>Enough for the next primary to start.</summary>
    private static readonly TimeSpan HandOverPause = TimeSpan.FromSeconds(1);

    /// <summary>After a promotion has failed, the other copies answer first.</summary>
    private static readonly TimeSpan FailurePause = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan CompareInterval = TimeSpan.FromMilliseconds(200);

    private readonly DatabaseServer _server = new(site.Files, text => site.Notice($"{site.Database}: {text}"));
    private readonly CopyOrigin _origin = new(site, hold);
    private readonly ServerLimits _limits = new(site.Files);
    private readonly DatabaseSettings _settings = new(site.Files, site.Nodes);
    private readonly FormerServer _former = new(site);
    private readonly RewindMark _rewound = new(site.Files);

    /// <summary>Set before a promotion, because the server may have become a primary although an answer is
    /// missing.</summary>
    private bool _mayBePrimary;

    /// <summary>Somebody has run the data as a primary, so rows that only this copy has may have been acknowledged.</summary>
    private bool _hasRunByHand;

    /// <summary>Until when the copy lets others answer first; null: it does not, or the takeover has ended.</summary>
    private (long Since, TimeSpan Time)? _pause;

    /// <summary>Why the newest promotion has failed; empty: the copy has served or followed since.</summary>
    private string _failedPromotion = "";

    /// <summary>Read by reports at any time.</summary>
    public CopyProgress Progress
    {
        get;
        private set
        {
            field = value;
            Progressed?.Invoke();
        }
    } = new(LogIndex.None);

    /// <summary>Called when <see cref="Progress"/> has changed.</summary>
    public Action? Progressed { get; init; }

    /// <summary>Why an order takes so long, or what has to be corrected, with the remedy; empty: nothing is known.</summary>
    public string Trouble { get; private set; } = "";

    /// <summary>Copied part of a base backup: 0 to 1.</summary>
    public double Copied { get; private set; }

    /// <exception cref="DatabaseException">Not done; it may be repeated.</exception>
    /// <exception cref="IOException">The disk refuses; it may be repeated.</exception>
    public async Task RunAsync(CopyOrder order, CancellationToken cancellationToken)
    {
        Progress = new CopyProgress(order.Entry) { Loss = order.Loss };
        if (order is Follow) (_failedPromotion, _pause) = ("", null);
        Trouble = _failedPromotion;
        if (_server.Running is { } server)
        {
            // A daemon that was killed during a planned move has left the server closed.
            DatabaseServer.LetClientsIn(server.Id);
        }
        else _origin.CompareAgain();
        await new ForeignServer(site, _server, hold).EndAsync(order, cancellationToken);
        await (order switch
        {
            Follow follow => FollowAsync(follow, cancellationToken),
            FallSilent silent => FallSilentAsync(silent, cancellationToken),
            Promote promote => PromoteAsync(promote),
            Serve serve => ServeAsync(serve, cancellationToken),
            HandOver handOver => HandOverAsync(handOver, cancellationToken),
            StopCopy => LeaveAsync(cancellationToken),
            _ => throw new ArgumentOutOfRangeException(nameof(order), order, null),
        });
    }

    /// <summary>Keeps the order carried out.</summary>
    /// <exception cref="DatabaseException">The order has to be repeated.</exception>
    /// <exception cref="IOException">The disk refuses; it may be repeated.</exception>
    public async Task LookAfterAsync(CopyOrder order, CancellationToken cancellationToken)
    {
        var session = await local.GetAsync(cancellationToken);
        if (order is Follow or FallSilent && await _limits.HoldUpAsync(session, cancellationToken))
        {
            // The order is repeated for a server that has ended.
            await StopAtOnceAsync();
            return;
        }
        await care.KeepAccessAsync(session, cancellationToken);
        if (order is Follow follow) await StreamAsync(follow, cancellationToken);
        Trouble = string.Join("; ", (await care.RunAsync(order, session, cancellationToken)).Prepend(_failedPromotion).Where(t => t.Length > 0));
        await care.TidyAsync(cancellationToken);
    }

    /// <summary>Without drcm's settings, the data counts as that of others. It may change before the node copies the database again.</summary>
    private async Task LeaveAsync(CancellationToken cancellationToken)
    {
        var isPrimary = _server.Running is { IsPrimary: true };
        await _server.StopAsync(cancellationToken);
        CopySlots.RemoveAll(site.Files);
        DatabaseSettings.Remove(site.Files);
        _former.Forget();
        site.Memory.BeginAnew();
        if (isPrimary) site.Notice($"{site.Database}: this node had the primary; to run it without drcm, remove {site.Files.StandbySignal}, then unmask and start its unit");
    }

    private async Task FollowAsync(Follow order, CancellationToken cancellationToken)
    {
        var primary = site.Addresses(order.Primary);
        var way = Return();
        if (_server.Running is null) hold.RefuseStart();
        if (way.IsDamaged || (way.IsNew && IsGivenUp(order)))
        {
            Progress = Progress with { IsReturning = true };
            await way.ReplaceAsync(primary, isKept: true, cancellationToken);
        }
        else if (way.IsForeign && !await way.IsStandbyOfAsync(primary, cancellationToken))
        {
            if (site.Memory.WhyMissing(site.Files.Data, "has other data") is { } why) throw new DatabaseException(why);
            Progress = Progress with { IsReturning = true };
            await way.ReplaceAsync(primary, isKept: true, cancellationToken);
        }
        else if (_rewound.IsSet)
        {
            Progress = Progress with { IsReturning = true };
            // Its first start was interrupted. The WAL that it needs may be in the history of no later promotion.
            await (_rewound.IsFor(order.Entry) ? StopAtOnceAsync() : way.ReplaceAsync(primary, IsGivenUp(order), cancellationToken));
        }
        else if (!way.IsNew)
        {
            var end = await ReachSilenceAsync(order, cancellationToken);
            await CompareAsync(order, end, cancellationToken);
            if (IsGivenUp(order) || !Lineage.Contains(order.History, end))
            {
                Progress = Progress with { IsReturning = true };
                await (IsGivenUp(order) || _hasRunByHand
                    ? way.ReplaceAsync(primary, isKept: true, cancellationToken)
                    : way.RunAsync(primary, order.History, end, cancellationToken));
            }
        }
        site.Memory.Follow(order.Loss);
        _hasRunByHand = false;
        if (_server.Running is null) await new StandbyStream(site, _settings).StartAsync(primary, _server, cancellationToken);
        hold.MayStart = false;
        _rewound.Remove();
        await StreamAsync(order, cancellationToken);
        _former.Forget();
        Trouble = "";
        await care.Removal.RunAsync(way.Complete, cancellationToken);
    }

    /// <summary>The server stays silent until the primary has answered.</summary>
    private async Task CompareAsync(Follow order, WalEnd end, CancellationToken cancellationToken)
    {
        var server = Running;
        while (await _origin.WhyNotComparedAsync(site.Addresses(order.Primary), end, cancellationToken) is { } why)
        {
            Trouble = $"the primary cannot be reached: {why}";
            await Task.Delay(CompareInterval, cancellationToken);
            if (Running != server) throw new DatabaseException(Trouble);
        }
    }

    private CopyReturn Return() => new(site, _server, hold, part => Copied = part) { Removal = care.Removal.Ended };

    /// <summary>An operator has given up rows that this copy may have, or it has left the history. It counts for nothing, and is replaced.</summary>
    private bool IsGivenUp(CopyOrder order) => site.Memory.Memory is var memory && !memory.Follows(order.Loss) && !(memory.IsStray && memory.Name == order.Chosen);

    private async Task StopAtOnceAsync()
    {
        if (_server.Running is not null) hold.MayStart = true;
        await _server.StopAtOnceAsync();
    }

    /// <summary>Returns when the copy receives WAL from the primary. Address and password of the primary may have changed.</summary>
    private async Task StreamAsync(Follow order, CancellationToken cancellationToken)
    {
        while (true)
        {
            var primary = site.Addresses(order.Primary);
            var stream = new StandbyStream(site, _settings);
            if (site.LacksSlot) Progress = Progress with { Followed = null };
            if (Progress.Followed != primary)
            {
                await stream.ConnectAsync(primary, local, cancellationToken);
                Progress = Progress with { Followed = primary, IsReturning = false };
            }
            if (await stream.ReachAsync(primary, local, text => Trouble = text, cancellationToken)) break;
            site.Notice($"{site.Database}: the primary no longer has the WAL that this copy needs; copying all data instead");
            Progress = Progress with { Followed = null, IsReturning = true };
            await Return().ReplaceAsync(primary, isKept: false, cancellationToken);
            await stream.StartAsync(primary, _server, cancellationToken);
        }
    }

    private async Task FallSilentAsync(FallSilent order, CancellationToken cancellationToken)
    {
        if (_server.Running is null) hold.RefuseStart();
        if (Return() is { IsForeign: true } && site.Memory.WhyMissing(site.Files.Data, "has other data") is { } why) throw new DatabaseException(why);
        if (Return() is { IsDamaged: true } or { IsNew: true } or { IsForeign: true })
            throw new DatabaseException("the copy is not complete yet; it needs a primary");
        // A server that starts now would take processor and disk from the next primary, if both hosts are virtual ones on the same machine.
        // This copy is asked for only if that one fails.
        // The entry that begins the takeover repeats the order, and must not end the pause.
        if (_pause is { } pause && pause.Time - Stopwatch.GetElapsedTime(pause.Since) is { Ticks: > 0 } rest) await Task.Delay(rest, cancellationToken);
        var end = await ReachSilenceAsync(order, cancellationToken);
        if (IsGivenUp(order))
        {
            throw new DatabaseException(site.Memory.Memory.IsStray
                ? "this copy has left the history of the database; it needs a primary to copy from"
                : "an operator has given up the rows of this copy; it needs a primary to copy from");
        }
        Progress = Progress with { Silent = end };
    }

    /// <summary>A primary stops at once. Then the server runs as a standby that receives nothing, also after a
    /// restart.</summary>
    private async Task<WalEnd> ReachSilenceAsync(CopyOrder order, CancellationToken cancellationToken)
    {
        if (_origin.HasRunByHand && !_mayBePrimary)
        {
            hold.RefuseChange();
            _hasRunByHand = true;
        }
        if (_mayBePrimary || _origin.HasRunByHand || _server.Running is { IsPrimary: true } || await NeedsRestartAsync(cancellationToken)) await StopAtOnceAsync();
        _mayBePrimary = false;
        if (_server.Running is null)
        {
            hold.RefuseStart();
            _origin.CheckStopped(order);
            care.Archive.NoteStop();
        }
        _settings.Write("", SyncList.Closed);
        if (_server.Running is null) await _server.StartAsync(cancellationToken);
        hold.MayStart = false;
        var end = await new StandbySilence(site.Files).ReachAsync(Running, await local.GetAsync(cancellationToken), cancellationToken);
        _rewound.Remove();
        _origin.CheckSilent(order, end);
        // Somebody has restored a backup.
        if (end < site.Memory.Memory.Known && !site.Memory.Memory.IsStray) site.Memory.ReplaceRestored();
        return end;
    }

    private Postmaster Running => _server.Running ?? throw new DatabaseException("PostgreSQL does not run");

    /// <summary>A standby that would not replay all its WAL.</summary>
    private async Task<bool> NeedsRestartAsync(CancellationToken cancellationToken)
    {
        if (_server.Running is null) return false;
        var session = await local.GetAsync(cancellationToken);
        return await session.OneAsync(OverridingSettings.IsRestoring, cancellationToken) is not null || await _limits.HoldUpAsync(session, cancellationToken);
    }

    /// <summary>Is not cancelled, because PostgreSQL does not stop a promotion either.</summary>
    private async Task PromoteAsync(Promote order)
    {
        if (site.Memory.Memory.Used == order.Entry) return;
        if (_server.Running is not { IsPrimary: false } || _origin.HasRunByHand) _ = await ReachSilenceAsync(order, CancellationToken.None);
        if (order.History is [.., var own] && own.Copy != site.Memory.Memory.Name) return;
        _mayBePrimary = true;
        Progress = Progress with { IsPromoting = true };
        var log = new ServerLog(site.Files);
        try
        {
            site.Memory.Use(order.Entry);
            site.Memory.Follow(order.Loss);
            var session = await local.GetAsync(CancellationToken.None);
            await care.Archive.PromoteAsync(order, session, () => new StandbyPromotion(_server, _settings, _limits).RunAsync(session, order.List, CancellationToken.None));
            if (order.History is [.., var last] && _origin.HasBegunEarly(last.From)) await StopAtOnceAsync();
            _hasRunByHand = false;
        }
        catch (DatabaseException e)
        {
            Trouble = _failedPromotion = $"its promotion has failed: {log.Reason() ?? e.Message}";
            site.Notice($"{site.Database}: {_failedPromotion}");
            _pause = (Stopwatch.GetTimestamp(), FailurePause);
            throw;
        }
        finally
        {
            Progress = Progress with { IsPromoting = false };
        }
    }

    private async Task HandOverAsync(HandOver order, CancellationToken cancellationToken)
    {
        await new PrimaryHandover(await local.GetAsync(cancellationToken), Running.Id, order.To).PrepareAsync(cancellationToken);
        // The takeover begins meanwhile.
        Progress = Progress with { IsHandedOver = true };
        await StopAtOnceAsync();
        care.Archive.NoteStop();
        _mayBePrimary = false;
        _pause = (Stopwatch.GetTimestamp(), HandOverPause);
    }

    private async Task ServeAsync(Serve order, CancellationToken cancellationToken)
    {
        if (!Running.IsPrimary) throw new DatabaseException(_failedPromotion.Length > 0 ? _failedPromotion : "PostgreSQL is no primary");
        (_mayBePrimary, _pause, _failedPromotion, Trouble) = (false, null, "", "");
        // A daemon that was killed during the promotion has not put the file back.
        if (_origin.HasRunByHand) _server.StartsAsStandby();
        var session = await local.GetAsync(cancellationToken);
        await care.LetNodesInAsync(session, cancellationToken);
        var since = await new ListProof(site.Files, _settings)
            .EnforceAsync(Running, session, order.List, cancellationToken);
        _former.Forget();
        Progress = Progress with { List = order.List, InForceSince = since };
        // Before the first checkpoint of a new primary, others cannot be rewound.
        var look = await CopyLook.TakeAsync(session, null, cancellationToken);
        if (look.Known.Timeline < look.End.Timeline) await session.AskAsync("checkpoint", cancellationToken);
    }
}
