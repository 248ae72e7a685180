using System.Diagnostics;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Carries out the orders for a standby: to follow a primary, and to fall silent.</summary>
internal sealed class StandbyOrders(CopySite site, LocalSession local, MaintenanceHold hold, OwnServer own, WorkState state, DataRemoval removal)
{
    private static readonly TimeSpan CompareInterval = TimeSpan.FromMilliseconds(200);

    private static readonly FormerData NoCopy = FormerData.Kept("they were no copy of this database");

    private readonly FormerServer _former = new(site);

    /// <summary>Decides about data that are no copy of this database.</summary>
    public OtherDatabase Other { get; } = new(site, state);

    public async Task FollowAsync(Follow order, CancellationToken cancellationToken)
    {
        var primary = site.Addresses(order.Primary);
        var way = Return();
        if (own.Server.Running is null) hold.RefuseStart();
        var asked = state.TakeReplacement();
        if (asked is null) await RefuseWithoutTablespaceAsync(cancellationToken);
        if (asked is not null)
        {
            await ReplaceAsAskedAsync(order, asked, cancellationToken);
        }
        else if (way.IsDamaged || (way.IsNew && IsGivenUp(order)))
        {
            // A rewind keeps the position until it has ended, and an exchange forgets it first.
            var wasRewinding = way.IsDamaged && site.Memory.Memory.Known != default;
            await ReplaceAsync(order, Judge(order, wasRewinding), cancellationToken);
        }
        else if (way.IsForeign && !await way.IsStandbyOfAsync(primary, cancellationToken))
        {
            if (site.Memory.WhyMissing(site.Files.Data, "has other data") is { } why) throw new DatabaseException(why);
            await ReplaceAsync(order, NoCopy, cancellationToken);
        }
        else if (own.Rewound.IsSet)
        {
            BeginReturn();
            // Its first start was interrupted. The WAL that it needs may be in the history of no later promotion.
            await (own.Rewound.IsFor(order.Entry)
                ? own.StopAtOnceAsync()
                : ReplaceAsync(order, Judge(order, isCompared: true, DataFate.Older), cancellationToken));
        }
        else if (!way.IsNew && await ReachSilenceOrReplaceAsync(order, cancellationToken) is { } end)
        {
            if (!own.Running.IsReady) state.Progress = state.Progress with { Closed = ServerFacts.OfClosed(end) };
            if (IsGivenUp(order)) await ReachPrimaryAsync(primary, cancellationToken);
            else await CompareAsync(order, end, cancellationToken);
            if (IsGivenUp(order) || !Lineage.Contains(order.History, end))
                await ReturnAsync(order, end, cancellationToken);
        }
        site.Memory.Follow(order.Loss);
        site.Memory.SetRunByHand(false);
        own.Origin.IsCompared |= state.Progress.IsReturning;
        if (own.Server.Running is { IsCold: true }) await own.StopAtOnceAsync();
        if (own.Server.Running is null) await new StandbyStream(site, own.Settings).StartAsync(primary, own.Server, cancellationToken);
        hold.MayStart = false;
        await StreamAsync(order, cancellationToken);
        _former.Forget();
        state.ClearOrderProblems();
        await removal.RunAsync(way.Complete, cancellationToken);
    }

    /// <summary>A replay would write where the disk belongs, and a new copy would fill the disk below it.</summary>
    /// <exception cref="DatabaseException">A tablespace is missing. The server is stopped, except in maintenance.
    /// </exception>
    public async Task RefuseWithoutTablespaceAsync(CancellationToken cancellationToken)
    {
        if (TablespaceLink.WhyLacking(site.Files) is null) return;
        if (own.Server.Running is not null) await Task.Delay(TablespaceLink.DropTime, cancellationToken);
        if (TablespaceLink.WhyLacking(site.Files) is not { } why) return;
        if (!hold.IsOn) await own.StopAtOnceAsync();
        throw new DatabaseException(why);
    }

    /// <summary>Is tried once: after a failure, the copy follows with the data that it has.</summary>
    private async Task ReplaceAsAskedAsync(
        Follow order, TaskCompletionSource<string?> asked, CancellationToken cancellationToken)
    {
        try
        {
            await ReplaceAsync(order, Judge(order, own.Origin.IsCompared), cancellationToken);
            asked.SetResult(null);
        }
        catch (Exception e)
        {
            asked.SetResult(e is OperationCanceledException ? WorkState.Interrupted : e.Message);
            throw;
        }
    }

    /// <summary>A new copy does not help if the cause is a setting or a disk that is not mounted. So the administrator asks for it, by removing the file
    /// of the copy from the spool. Data that have left the history are replaced in any case.</summary>
    /// <returns>The end of the WAL; null: the server did not start or refuses drcm, and its data are replaced.</returns>
    private async Task<WalEnd?> ReachSilenceOrReplaceAsync(Follow order, CancellationToken cancellationToken)
    {
        try
        {
            return await own.ReachSilenceAsync(order, cancellationToken);
        }
        catch (DatabaseException e) when (e.IsLockedOut && !hold.IsOn)
        {
            if (File.Exists(site.Memory.Path)) throw new DatabaseException($"{e.Message}; allow that on the primary, then remove {site.Memory.Path} for a new copy", e);
        }
        catch (Exception e) when (e is DatabaseException or IOException && !hold.IsOn && own.Server.Running is not { IsReady: true })
        {
            if (e.Message.Contains("pg_hba.conf", StringComparison.Ordinal))
                throw new DatabaseException($"{e.Message}; correct {site.Files.Access}", e);
            if (File.Exists(site.Memory.Path) && !(site.Memory.Memory.IsStray && IsGivenUp(order)))
            {
                throw new DatabaseException(
                    $"{e.Message}; correct that. Only if the data are damaged, "
                    + $"remove {site.Memory.Path} for a new copy",
                    e);
            }
        }
        await ReplaceAsync(order, Judge(order, isCompared: false), cancellationToken);
        return null;
    }

    /// <summary>For a copy with WAL that the primary lacks. A rewind keeps nothing but that WAL.</summary>
    private async Task ReturnAsync(Follow order, WalEnd end, CancellationToken cancellationToken)
    {
        // The comparison is left out while the primary has too many clients and WAL senders.
        if (!IsGivenUp(order) && !own.Origin.IsCompared)
            throw new DatabaseException("the primary has too many clients to be compared with this copy");
        var former = Judge(order, own.Origin.IsCompared);
        if (former.Fate != DataFate.SetAside)
        {
            BeginReturn();
            var primary = site.Addresses(order.Primary);
            if (await Return().RewindAsync(primary, order.History, end, former.Why, cancellationToken)) return;
        }
        await ReplaceAsync(order, former, cancellationToken);
    }

    /// <summary>All replacements of a standby's data come here.</summary>
    private async Task ReplaceAsync(Follow order, FormerData former, CancellationToken cancellationToken)
    {
        var primary = site.Addresses(order.Primary);
        former = await Other.BeforeReplacingAsync(order, primary, cancellationToken) ?? former;
        BeginReturn();
        await Return().ReplaceAsync(primary, former, cancellationToken);
    }

    /// <summary>Rules 4 to 6 give each later primary every acknowledged commit of the log's history. That says
    /// something about these data only if they are shown to belong to it.</summary>
    /// <param name="isCompared">They were compared with a primary, and nobody else has run them since.</param>
    /// <param name="shown">Their fate if that is shown.</param>
    private FormerData Judge(Follow order, bool isCompared, DataFate shown = DataFate.Retired) =>
        Return().IsForeign && !isCompared ? NoCopy
        : site.Memory.Memory.HasRunByHand || (own.Origin.HasRunByHand && !Return().IsDamaged)
            ? FormerData.Kept("somebody has run them as a primary, so they may have commits that no other node has")
        : site.Memory.Memory.IsStray
            ? FormerData.Kept("they had left the history of the database, and may have commits that no other node has")
        : IsGivenUp(order)
            ? FormerData.Kept("they are from before a restore or an accepted loss, and may have the lost commits")
        : isCompared ? new(shown, $"{order.Primary} has every acknowledged commit")
        : FormerData.Kept("drcm could not compare them with those of the primary");

    /// <summary>The server stays silent until the primary has answered.</summary>
    private async Task CompareAsync(Follow order, WalEnd end, CancellationToken cancellationToken)
    {
        var server = own.Running;
        while (await own.Origin.WhyNotComparedAsync(order, site.Addresses(order.Primary), end, cancellationToken) is { } why)
        {
            var trouble = $"the primary cannot be reached: {why}";
            state.WaitsFor(trouble);
            await Task.Delay(CompareInterval, cancellationToken);
            if (own.Running != server) throw new DatabaseException(trouble);
        }
    }

    /// <summary>Until there is a primary to copy from, the data count as whole: an operator may need them.</summary>
    private async Task ReachPrimaryAsync(PrimaryAddress primary, CancellationToken cancellationToken)
    {
        await using var session = await SenderSession.OpenIfFullAsync(primary, site.Files, cancellationToken);
    }

    private void BeginReturn() => state.Progress = state.Progress with { Followed = null, Closed = null, IsReturning = true };

    private CopyReturn Return() => new(site, own.Server, hold, state.Copies) { Removal = removal.Ended };

    /// <summary>An operator has given up rows that this copy may have, or it has left the history. It counts for nothing, and is replaced.</summary>
    private bool IsGivenUp(CopyOrder order) => site.Memory.Memory is var memory && !memory.Follows(order.Loss) && !(memory.IsStray && memory.Name == order.Chosen);

    /// <summary>Returns when the copy receives WAL from the primary. Address and password of the primary may have changed.</summary>
    public async Task StreamAsync(Follow order, CancellationToken cancellationToken)
    {
        while (true)
        {
            var primary = site.Addresses(order.Primary);
            var stream = new StandbyStream(site, own.Settings);
            if (site.LacksSlot || !File.Exists(site.Files.OwnPassword)) state.Progress = state.Progress with { Followed = null };
            if (state.Progress.Followed != primary) await stream.ConnectAsync(primary, own.Server, cancellationToken);
            if (await stream.OpenAsync(primary, own, state, cancellationToken))
            {
                own.Rewound.Remove();
                state.Progress = state.Progress with { Followed = primary, IsReturning = false, Closed = null };
                await stream.KeepFromArchiveAsync(primary, await local.GetAsync(cancellationToken), cancellationToken);
                if (await stream.ReachAsync(primary, local, own.Holds, state.WaitsFor, cancellationToken)) break;
            }
            site.Notice($"{site.Database}: the primary no longer has the WAL that this copy needs; copying all data instead");
            await ReplaceAsync(order, Judge(order, own.Origin.IsCompared, DataFate.Older), cancellationToken);
            own.Origin.IsCompared = true;
            await stream.StartAsync(primary, own.Server, cancellationToken);
        }
    }

    public async Task FallSilentAsync(FallSilent order, CancellationToken cancellationToken)
    {
        if (own.Server.Running is null) hold.RefuseStart();
        if (Return() is { IsForeign: true } && site.Memory.WhyMissing(site.Files.Data, "has other data") is { } why) throw new DatabaseException(why);
        // drcm forgets the position before it rewinds or replaces data, so somebody has restored a backup.
        if (Return().IsNew && site.Memory.Memory.Known != default) site.Memory.ReplaceRestored();
        if (Return() is { IsDamaged: true } or { IsNew: true } or { IsForeign: true } || (own.Rewound.IsSet && await own.Closed.IsClosedAsync(cancellationToken)))
            throw new DatabaseException(OwnServer.Incomplete);
        // A server that starts now would take processor and disk from the next primary, if both hosts are virtual ones on the same machine.
        // This copy is asked for only if that one fails.
        // The entry that begins the takeover repeats the order, and must not end the pause.
        if (state.Pause is { } pause && pause.Time - Stopwatch.GetElapsedTime(pause.Since) is { Ticks: > 0 } rest) await Task.Delay(rest, cancellationToken);
        var end = await ReachSilenceOrRestartAsync(order, cancellationToken);
        if (IsGivenUp(order))
        {
            throw new DatabaseException(site.Memory.Memory.IsStray
                ? "this copy has left the history of the database; it needs a primary to copy from"
                : "an operator has given up the rows of this copy; it needs a primary to copy from");
        }
        state.Progress = state.Progress with { Silent = end };
    }

    private async Task<WalEnd> ReachSilenceOrRestartAsync(FallSilent order, CancellationToken cancellationToken)
    {
        try
        {
            return await own.ReachSilenceAsync(order, cancellationToken);
        }
        catch (DatabaseException e) when (e.IsOfLostFile && !hold.IsOn)
        {
            site.Notice($"{site.Database}: PostgreSQL restarts, because it accepts no session: {e.Message}");
            await own.StopAtOnceAsync();
            throw;
        }
    }
}
