using System.Diagnostics;
using Drcm.StateMachine;
using Drcm.StateMachine.Databases;

namespace Drcm.Node.Postgres;

/// <summary>What has been reached for the newest order. Reports name it.</summary>
internal sealed record CopyProgress(LogIndex Entry)
{
    /// <summary>End of the WAL since the copy receives none (rule 4); null: it may still receive some.</summary>
    public WalEnd? Silent { get; init; }

    public bool IsPromoting { get; init; }

    /// <summary>A primary has handed over, and is being stopped.</summary>
    public bool IsHandedOver { get; init; }

    /// <summary>The server that a standby follows.</summary>
    public PrimaryAddress? Followed { get; init; }

    /// <summary>The copy is being rewound or replaced.</summary>
    public bool IsReturning { get; init; }

    /// <summary>As in the order.</summary>
    public Promotion? Loss { get; init; }

    public SyncList List { get; init; } = SyncList.Nobody;

    /// <summary>End of the WAL since the list is in force (rule 3); null: there is no proof yet.</summary>
    public long? InForceSince { get; init; }
}

/// <summary>Carries out one order at a time.</summary>
internal sealed class CopyWork(CopySite site, LocalSession local)
{
    /// <summary>Enough for the next primary to start.</summary>
    private static readonly TimeSpan HandOverPause = TimeSpan.FromSeconds(1);

    private readonly DatabaseServer _server = new(site.Files);
    private readonly DatabaseSettings _settings = new(site.Files, site.Nodes);
    private readonly CopySlots _slots = new();
    private readonly RewindMark _rewound = new(site.Files);

    /// <summary>Set before a promotion, because the server may have become a primary although an answer is
    /// missing.</summary>
    private bool _mayBePrimary;

    /// <summary>When the server stopped for a planned move; null: it did not, or the takeover has ended.</summary>
    private long? _handedOverAt;

    /// <summary>Completes when the newest removal of replaced data has ended, also if it has failed. It may outlast its order.</summary>
    public Task Removal { get; private set; } = Task.CompletedTask;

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
        Trouble = "";
        if (order is not FallSilent) _handedOverAt = null;
        // A daemon that was killed during a planned move has left the server closed.
        if (_server.Running is { } server) DatabaseServer.LetClientsIn(server.Id);
        await new ForeignServer(site, _server).EndAsync(cancellationToken);
        if (order is not StopCopy) TakeOverSettings();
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

    /// <summary>Looks after a copy that has carried out the order: others may change settings, roles, files and keys.</summary>
    /// <exception cref="DatabaseException">The order has to be repeated.</exception>
    /// <exception cref="IOException">The disk refuses; it may be repeated.</exception>
    public async Task LookAfterAsync(CopyOrder order, CancellationToken cancellationToken)
    {
        var session = await local.GetAsync();
        if (_settings.WriteAccess()) await DatabaseSettings.ReloadAsync(session, cancellationToken);
        if (order is Follow follow) await StreamAsync(follow, cancellationToken);
        var nodes = site.Nodes();
        var own = nodes.IsEmpty ? null : site.Addresses(site.Self);
        if (order is Serve serve)
        {
            await LetNodesInAsync(session, cancellationToken);
            await _slots.RemoveUnusedAsync(session, serve.List, cancellationToken);
        }
        var faults = await SettingFaults.FindAsync(session, own?.Host, nodes.Length, cancellationToken);
        Trouble = string.Join("; ", [.. faults, .. await UnusedSlots.FindAsync(session, cancellationToken)]);
        if (Removal.IsCompleted) await RemoveAsync(new KeptData(site.Files).RemoveOld, cancellationToken);
    }

    /// <summary>Removing a data directory can take minutes. The next order does not wait for that, because it may be a takeover.</summary>
    private async Task RemoveAsync(Action remove, CancellationToken cancellationToken)
    {
        await Removal.WaitAsync(cancellationToken);
        var removing = Task.Run(remove, CancellationToken.None);
        Removal = removing.ContinueWith(_ => { }, TaskScheduler.Default);
        await removing.WaitAsync(cancellationToken);
    }

    /// <summary>Others have set up the data, and may have written settings that override drcm's.</summary>
    private void TakeOverSettings()
    {
        if (File.Exists(site.Files.OwnSettings) || OverridingSettings.Remove(site.Files) is not { IsEmpty: false } removed) return;
        site.Notice($"{site.Database}: removed from postgresql.auto.conf, because drcm decides it: {string.Join(", ", removed)}");
    }

    /// <summary>Without drcm's settings, the data counts as that of others. It may change before the node copies the database
    /// again.</summary>
    private async Task LeaveAsync(CancellationToken cancellationToken)
    {
        await _server.StopAsync(cancellationToken);
        CopySlots.RemoveAll(site.Files);
        File.Delete(site.Files.OwnSettings);
    }

    private async Task FollowAsync(Follow order, CancellationToken cancellationToken)
    {
        var primary = site.Addresses(order.Primary);
        var way = new CopyReturn(site, _server, part => Copied = part) { Removal = Removal };
        if (way.IsDamaged || (way.IsNew && IsGivenUp(order)) || (way.IsForeign && !await way.IsStandbyOfAsync(primary, cancellationToken)))
        {
            Progress = Progress with { IsReturning = true };
            await way.ReplaceAsync(primary, cancellationToken);
        }
        else if (_rewound.IsSet)
        {
            Progress = Progress with { IsReturning = true };
            // Its first start was interrupted. The WAL that it needs may be in the history of no later promotion.
            await (_rewound.IsFor(order.Entry) ? _server.StopAtOnceAsync() : way.ReplaceAsync(primary, cancellationToken, IsGivenUp(order)));
        }
        else if (!way.IsNew)
        {
            var end = await ReachSilenceAsync(cancellationToken);
            if (IsGivenUp(order) || !Lineage.Contains(order.History, end))
            {
                Progress = Progress with { IsReturning = true };
                await (IsGivenUp(order)
                    ? way.ReplaceAsync(primary, cancellationToken, isKept: true)
                    : way.RunAsync(primary, order.History, end, cancellationToken));
            }
        }
        site.Memory.Follow(order.Loss);
        if (_server.Running is null) await new StandbyStream(site, _settings).StartAsync(primary, _server, cancellationToken);
        _rewound.Remove();
        await StreamAsync(order, cancellationToken);
        Trouble = "";
        await RemoveAsync(way.Complete, cancellationToken);
    }

    /// <summary>An operator has given up rows that this copy may have. It counts for nothing, and is replaced.</summary>
    private bool IsGivenUp(CopyOrder order) => !site.Memory.Memory.Follows(order.Loss);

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
            await new CopyReturn(site, _server, part => Copied = part) { Removal = Removal }.ReplaceAsync(primary, cancellationToken);
            await stream.StartAsync(primary, _server, cancellationToken);
        }
    }

    private async Task FallSilentAsync(FallSilent order, CancellationToken cancellationToken)
    {
        if (new CopyReturn(site, _server, _ => { }) is { IsDamaged: true } or { IsNew: true } or { IsForeign: true })
            throw new DatabaseException("the copy is not complete yet; it needs a primary");
        // A server that starts now would take processor and disk from the next primary, if both hosts are virtual ones on the same machine.
        // This copy is asked for only if that one fails.
        // The entry that begins the takeover repeats the order, and must not end the pause.
        if (_handedOverAt is { } at && HandOverPause - Stopwatch.GetElapsedTime(at) is { Ticks: > 0 } rest) await Task.Delay(rest, cancellationToken);
        var end = await ReachSilenceAsync(cancellationToken);
        if (IsGivenUp(order)) throw new DatabaseException("an operator has given up the rows of this copy; it needs a primary to copy from");
        Progress = Progress with { Silent = end };
    }

    /// <summary>A primary stops at once. Then the server runs as a standby that receives nothing, also after a
    /// restart.</summary>
    private async Task<WalEnd> ReachSilenceAsync(CancellationToken cancellationToken)
    {
        if (_mayBePrimary || _server.Running is { IsPrimary: true }) await _server.StopAtOnceAsync();
        _mayBePrimary = false;
        _settings.Write("", SyncList.Closed);
        if (_server.Running is null) await _server.StartAsync(cancellationToken);
        var end = await new StandbySilence(site.Files)
            .ReachAsync(_server.Running!, await local.GetAsync(), cancellationToken);
        _rewound.Remove();
        // Somebody has restored a backup.
        if (end < site.Memory.Memory.Known) site.Memory.ReplaceRestored();
        return end;
    }

    /// <summary>Is not cancelled, because PostgreSQL does not stop a promotion either.</summary>
    private async Task PromoteAsync(Promote order)
    {
        if (site.Memory.Memory.Used == order.Entry) return;
        if (_server.Running is not { IsPrimary: false }) _ = await ReachSilenceAsync(CancellationToken.None);
        _mayBePrimary = true;
        Progress = Progress with { IsPromoting = true };
        try
        {
            site.Memory.Use(order.Entry);
            await new StandbyPromotion(_server, _settings).RunAsync(await local.GetAsync(), order.List, CancellationToken.None);
        }
        finally
        {
            Progress = Progress with { IsPromoting = false };
        }
    }

    private async Task HandOverAsync(HandOver order, CancellationToken cancellationToken)
    {
        await new PrimaryHandover(await local.GetAsync(), (_server.Running ?? throw new DatabaseException("PostgreSQL does not run")).Id, order.To).PrepareAsync(cancellationToken);
        // The takeover begins meanwhile.
        Progress = Progress with { IsHandedOver = true };
        await _server.StopAtOnceAsync();
        _mayBePrimary = false;
        _handedOverAt = Stopwatch.GetTimestamp();
    }

    private async Task LetNodesInAsync(DatabaseSession session, CancellationToken cancellationToken)
    {
        if (!site.Nodes().IsEmpty) await NodeRole.EnsureAsync(session, site.Addresses(site.Self).Password, cancellationToken);
    }

    private async Task ServeAsync(Serve order, CancellationToken cancellationToken)
    {
        var session = await local.GetAsync();
        await LetNodesInAsync(session, cancellationToken);
        var since = await new ListProof(site.Files, _settings)
            .EnforceAsync(_server.Running!, session, order.List, cancellationToken);
        Progress = Progress with { List = order.List, InForceSince = since };
        // Before the first checkpoint of a new primary, others cannot be rewound.
        var look = await CopyLook.TakeAsync(session, null, cancellationToken);
        if (look.Known.Timeline < look.End.Timeline) await session.AskAsync("checkpoint", cancellationToken);
    }
}
