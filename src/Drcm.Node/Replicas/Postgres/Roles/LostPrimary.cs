using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Finds out whether the primary of a replica still runs, although the log has its node as down (rule 5). The
/// stream does not show that: a receiver notices a lost host only after <c>wal_receiver_timeout</c>.</summary>
internal sealed class LostPrimary(ReplicaContext context)
{
    /// <summary>Each question is a session on the primary.</summary>
    private static readonly TimeSpan AskInterval = TimeSpan.FromSeconds(1);

    private Task<bool>? _open;
    private long _askedAt;
    private bool _hasAnswered;

    /// <summary>At the last call, the log had the primary's node as down, and the primary had not answered.</summary>
    public bool IsSilent => _open is not null && !_hasAnswered;

    /// <summary>Returns at once.</summary>
    /// <returns>See <see cref="ReplicaReport.ReachesLostPrimary"/>.</returns>
    public bool IsReached(ReplicaOrder? order, OrderProgress progress, ServerFacts? look)
    {
        var isOfInterest = order is Follow follow && look is { IsStreaming: true } && context.IsDown(follow.Primary);
        if (!isOfInterest || progress.Followed is not { } primary)
        {
            (_open, _hasAnswered) = (null, false);
            return false;
        }
#pragma warning disable VSTHRD002 // The task is complete.
        if (_open is { IsCompletedSuccessfully: true } done)
            _hasAnswered = done.Result;
#pragma warning restore VSTHRD002
        if (_open is null || (_open.IsCompleted && context.Time.GetElapsedTime(_askedAt) >= AskInterval))
            (_open, _askedAt) = (AnswersAsync(primary), context.Time.GetTimestamp());
        return _hasAnswered;
    }

    /// <summary>Ends by the timeout of the login. A refusal is an answer, too.</summary>
    private async Task<bool> AnswersAsync(PrimaryAddress primary)
    {
        try
        {
            await using var session = await DatabaseSession.OpenAsync(
                primary,
                context.Files.Owner,
                CancellationToken.None
            );
            return true;
        }
        catch (DatabaseException e)
        {
            return e.InnerException is Npgsql.PostgresException;
        }
    }
}
