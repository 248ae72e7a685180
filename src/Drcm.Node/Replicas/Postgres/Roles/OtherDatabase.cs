using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Protects an unrelated database that is found in the data directory: refuses orders until an operator has
/// agreed to its replacement. Its server keeps running, and its systemd unit stays as it is.</summary>
/// <remarks>An order is what the cluster log demands of this server; its entry is its log index.</remarks>
internal sealed class OtherDatabase(ReplicaContext context, WorkState orderWork)
{
    /// <summary>The data and the order of the last refusal, so that the primary is asked only once for each
    /// order.</summary>
    private (string Data, LogIndex Entry)? _lastRefusal;

    /// <summary>The directory has data of users, and none of drcm's settings. An order to stop managing the database
    /// then leaves that server and its files alone.</summary>
    public bool MayBeInDataDirectory => LacksDrcmSettings && ReplaceConsent.Fingerprint(context.Files) is not null;

    private bool LacksDrcmSettings => !File.Exists(context.Files.OwnSettings);

    /// <summary>Asks the primary for its system identifier.</summary>
    /// <exception cref="DatabaseException">The primary does not answer.</exception>
    public static async Task<ulong> SystemOfAsync(
        DatabaseFiles files,
        PrimaryAddress primary,
        CancellationToken cancellationToken
    )
    {
        await using var session = await WalSenderSession.OpenOrFallBackAsync(primary, files, cancellationToken);
        var system = await session.OneAsync("select system_identifier from pg_control_system()", cancellationToken);
        return unchecked((ulong)long.Parse(system!, CultureInfo.InvariantCulture));
    }

    /// <summary>Refuses the order if it would touch another database without consent. Call before the order changes
    /// anything.</summary>
    /// <exception cref="DatabaseException">The order must not be carried out; it may be repeated.</exception>
    public async Task RefuseWithoutConsentAsync(ReplicaOrder order, CancellationToken cancellationToken)
    {
        // A takeover must not wait for a scan of the files of an ordinary copy.
        var mayBeUnrelated = (LacksDrcmSettings || _lastRefusal is not null) && !AreDataChosenByLog(order);
        if (
            mayBeUnrelated
            && ReplaceConsent.Fingerprint(context.Files) is { } fingerprint
            && (LacksDrcmSettings || _lastRefusal == (fingerprint, order.Entry))
            && !HasConsent(fingerprint)
        )
        {
            if (_lastRefusal == (fingerprint, order.Entry) || !ControlFile.Of(context.Files).IsReplica)
                throw Refuse(fingerprint, order);
            // Only a primary can tell whose replica this is.
            if (order is not Follow follow)
                throw new DatabaseException(ReplicaAgent.IncompleteCopy);
            if (await IsUnrelatedToPrimaryAsync(context.Addresses(follow.Primary), cancellationToken))
                throw Refuse(fingerprint, order);
        }
        (_lastRefusal, orderWork.HasOtherDatabase) = (null, false);
    }

    /// <summary>Checks for another database before a base backup. Data with drcm's settings may be those of another
    /// cluster, too.</summary>
    /// <returns>What becomes of another database; null: the data are not another database.</returns>
    /// <exception cref="DatabaseException">Nobody has agreed, or the primary does not answer.</exception>
    public async Task<FormerData?> BeforeReplacingAsync(Follow order, CancellationToken cancellationToken) =>
        ReplaceConsent.Fingerprint(context.Files) is not { } fingerprint
        || !await IsUnrelatedToPrimaryAsync(context.Addresses(order.Primary), cancellationToken)
            ? null
        : context.ReplaceConsent.For(fingerprint) is { } consent
            ? FormerData.Kept($"they are another database, and {consent.Who} has agreed to their replacement")
        : throw Refuse(fingerprint, order);

    /// <summary>The log has chosen these data for the primary, so they need no consent: the order is for a primary, or
    /// a promotion names data that drcm has not run yet.</summary>
    private bool AreDataChosenByLog(ReplicaOrder order) =>
        order is Promote or Serve or DemoteForSwitchover
        || (
            context.StateFile.Stored is var stored
            && stored.DurableWalEnd == default
            && order.History.Any(p => p.Copy == stored.Name)
        );

    /// <summary>Whether the data are another database than the primary's. A clone has the same identifier, but was a
    /// primary without drcm.</summary>
    private async Task<bool> IsUnrelatedToPrimaryAsync(PrimaryAddress primary, CancellationToken cancellationToken)
    {
        var control = ControlFile.Of(context.Files);
        return (LacksDrcmSettings && !control.IsReplica)
            || (
                control.System != 0 && control.System != await SystemOfAsync(context.Files, primary, cancellationToken)
            );
    }

    private bool HasConsent(string fingerprint)
    {
        var consent = context.ReplaceConsent.For(fingerprint);
        if (consent is not { IsForReinit: true })
            return consent is not null;
        // A consent that was given for a reinit counts only once that request has arrived.
        if (!orderWork.IsReinitRequested)
            return false;
        context.ReplaceConsent.Store(consent with { IsForReinit = false });
        return true;
    }

    private DatabaseException Refuse(string fingerprint, ReplicaOrder order)
    {
        (_lastRefusal, orderWork.HasOtherDatabase) = ((fingerprint, order.Entry), true);
        var name = ShellWords.Quoted(context.Database);
        var why =
            $"{context.Files.Data} has another database, which drcm leaves alone; "
            + (context.StateFile.Stored.DurableWalEnd == default ? "" : "if a disk is missing, mount it; ")
            + $"to set that database aside and copy {name}, run drcm postgres reinit {name} {context.Self}; "
            + $"to keep it, take {context.Self} out of the nodes of {name}";
        // A request with consent may have arrived since the check. It is left for the next attempt.
        if (order is not Follow || context.ReplaceConsent.For(fingerprint) is null)
            orderWork.TakeReinitRequest()?.Invoke(why);
        return new DatabaseException(why);
    }
}
