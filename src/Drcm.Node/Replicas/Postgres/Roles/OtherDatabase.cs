using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Protects an unrelated database that is found in the data directory: refuses orders until an operator has
/// agreed to its replacement. Its server keeps running, and its systemd unit stays as it is.</summary>
/// <remarks>An order is what the cluster log demands of this server; its entry is its log index.
/// <c>Agreement.NameOf</c> returns a fingerprint of the data, or null if there are no user data. A consent applies to
/// one fingerprint. <c>Known</c> is the last WAL position that drcm has stored for this node's data.</remarks>
internal sealed class OtherDatabase(ReplicaContext context, WorkState state)
{
    /// <summary>The data and the order of the last refusal, so that the primary is asked only once for each
    /// order.</summary>
    private (string Data, LogIndex Entry)? _refused;

    /// <summary>The directory has data of users, and none of drcm's settings.</summary>
    public bool MayBeInDataDirectory => IsForeign && Agreement.NameOf(context.Files) is not null;

    private bool IsForeign => !File.Exists(context.Files.OwnSettings);

    /// <summary>Asks the primary for its system identifier.</summary>
    /// <exception cref="DatabaseException">The primary does not answer.</exception>
    public static async Task<ulong> SystemOfAsync(
        DatabaseFiles files,
        PrimaryAddress primary,
        CancellationToken cancellationToken
    )
    {
        await using var session = await WalSenderSession.OpenIfFullAsync(primary, files, cancellationToken);
        var system = await session.OneAsync("select system_identifier from pg_control_system()", cancellationToken);
        return unchecked((ulong)long.Parse(system!, CultureInfo.InvariantCulture));
    }

    /// <summary>Refuses the order if it would touch another database without consent. Call before the order changes
    /// anything.</summary>
    /// <exception cref="DatabaseException">The order must not be carried out; it may be repeated.</exception>
    public async Task RefuseWithoutConsentAsync(ReplicaOrder order, CancellationToken cancellationToken)
    {
        // A takeover must not wait for a scan of the files of an ordinary copy.
        if (
            (IsForeign || _refused is not null)
            && !AreDataChosenByLog(order)
            && Agreement.NameOf(context.Files) is { } data
            && (IsForeign || _refused == (data, order.Entry))
            && !HasConsent(data)
        )
        {
            if (_refused == (data, order.Entry) || !ControlFile.Of(context.Files).IsReplica)
                throw Refuse(data, order);
            // Only a primary can tell whose replica this is.
            if (order is not Follow follow)
                throw new DatabaseException(OwnServer.Incomplete);
            if (await IsOtherAsync(context.Addresses(follow.Primary), cancellationToken))
                throw Refuse(data, order);
        }
        (_refused, state.HasOtherDatabase) = (null, false);
    }

    /// <summary>Checks for another database before a base backup. Data with drcm's settings may be those of another
    /// cluster, too.</summary>
    /// <returns>What becomes of another database; null: these data are none.</returns>
    /// <exception cref="DatabaseException">Nobody has agreed, or the primary does not answer.</exception>
    public async Task<FormerData?> BeforeReplacingAsync(
        ReplicaOrder order,
        PrimaryAddress primary,
        CancellationToken cancellationToken
    ) =>
        Agreement.NameOf(context.Files) is not { } data || !await IsOtherAsync(primary, cancellationToken) ? null
        : context.Agreement.For(data) is { } consent
            ? FormerData.Kept($"they are another database, and {consent.Who} has agreed to their replacement")
        : throw Refuse(data, order);

    /// <summary>The log has chosen these data, and drcm has not run them yet.</summary>
    private bool AreDataChosenByLog(ReplicaOrder order) =>
        order is Promote or Serve or DemoteForSwitchover
        || (context.StateFile.Stored is var own && own.Known == default && order.History.Any(p => p.Copy == own.Name));

    /// <summary>Whether the data are another database than the primary's. A clone has the same identifier, but was a
    /// primary without drcm.</summary>
    private async Task<bool> IsOtherAsync(PrimaryAddress primary, CancellationToken cancellationToken)
    {
        var control = ControlFile.Of(context.Files);
        return (IsForeign && !control.IsReplica)
            || (
                control.System != 0 && control.System != await SystemOfAsync(context.Files, primary, cancellationToken)
            );
    }

    private bool HasConsent(string data)
    {
        var consent = context.Agreement.For(data);
        if (consent is not { IsForReinit: true })
            return consent is not null;
        // A consent that was given for a reinit counts only once that request has arrived.
        if (!state.IsReinitRequested)
            return false;
        context.Agreement.Store(consent with { IsForReinit = false });
        return true;
    }

    private DatabaseException Refuse(string data, ReplicaOrder order)
    {
        (_refused, state.HasOtherDatabase) = ((data, order.Entry), true);
        var name = ShellWords.Quoted(context.Database);
        var why =
            $"{context.Files.Data} has another database, which drcm leaves alone; "
            + (context.StateFile.Stored.Known == default ? "" : "if a disk is missing, mount it; ")
            + $"to set that database aside and copy {name}, run drcm postgres reinit {name} {context.Self}; "
            + $"to keep it, take {context.Self} out of the nodes of {name}";
        // A request with consent may have arrived since the check. It is left for the next attempt.
        if (order is not Follow || context.Agreement.For(data) is null)
            state.TakeReinitRequest()?.SetResult(why);
        return new DatabaseException(why);
    }
}
