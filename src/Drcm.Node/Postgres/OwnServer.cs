using Drcm.StateMachine.Databases;

namespace Drcm.Node.Postgres;

/// <summary>The server of a copy between its roles: stops it, and makes it a standby that receives nothing.</summary>
internal sealed class OwnServer(CopySite site, LocalSession local, MaintenanceHold hold, WalArchive archive)
{
    public DatabaseServer Server { get; } = new(site.Files, text => site.Notice($"{site.Database}: {text}"));

    public CopyOrigin Origin { get; } = new(site, hold);

    public ServerLimits Limits { get; } = new(site.Files);

    public DatabaseSettings Settings { get; } = new(site.Files, site.Nodes);

    public RewindMark Rewound { get; } = new(site.Files);

    public Postmaster Running => Server.Running ?? throw new DatabaseException("PostgreSQL does not run");

    public async Task StopAtOnceAsync()
    {
        if (Server.Running is not null) hold.MayStart = true;
        await Server.StopAtOnceAsync();
    }

    /// <summary>A primary stops at once. Then the server runs as a standby that receives nothing, also after a
    /// restart.</summary>
    public async Task<WalEnd> ReachSilenceAsync(CopyOrder order, CancellationToken cancellationToken)
    {
        if (Origin.HasRunByHand)
        {
            hold.RefuseChange();
            site.Memory.SetRunByHand(true);
        }
        // The server may have become a primary although an answer is missing.
        if (site.Memory.Memory.IsPromoting || Origin.LacksSignal || Server.Running is { IsPrimary: true } || await NeedsRestartAsync(cancellationToken)) await StopAtOnceAsync();
        if (Server.Running is null)
        {
            hold.RefuseStart();
            Origin.CheckStopped(order);
            archive.NoteStop();
        }
        Settings.Write("", SyncList.Closed);
        if (Server.Running is null) await Server.StartAsync(cancellationToken);
        site.Memory.EndPromotion();
        hold.MayStart = false;
        var end = await new StandbySilence(site.Files).ReachAsync(Running, await local.GetAsync(cancellationToken), cancellationToken);
        Rewound.Remove();
        Origin.CheckSilent(order, end);
        // Somebody has restored a backup.
        if (end < site.Memory.Memory.Known && !site.Memory.Memory.IsStray) site.Memory.ReplaceRestored();
        return end;
    }

    /// <summary>A standby that would not replay all its WAL.</summary>
    private async Task<bool> NeedsRestartAsync(CancellationToken cancellationToken)
    {
        if (Server.Running is null) return false;
        var session = await local.GetAsync(cancellationToken);
        return await session.OneAsync(OverridingSettings.IsRestoring, cancellationToken) is not null || await Limits.HoldUpAsync(session, cancellationToken);
    }
}
