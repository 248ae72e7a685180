using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Restores;

/// <summary>Asks pgBackRest on the primary for the state of the backups. Nothing waits for the answer, so a repository
/// that hangs delays neither a report nor a failover.</summary>
internal sealed class BackupWatch(ReplicaContext context)
{
    /// <summary>The pause after an answer. Each question reads all repositories, which may be remote.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>The timeout of a question: twice that of pgBackRest's own reads, so that its error arrives.</summary>
    private static readonly TimeSpan InfoTimeout = TimeSpan.FromMinutes(2);

    private volatile Answer? _answer;
    private Task _question = Task.CompletedTask;

    /// <summary>The last answer; null: there is none yet, or the database does not use pgBackRest.</summary>
    public BackupState? State => Current?.State;

    /// <summary>Why <c>backup_max_hours</c> is not met, with the remedy; null: it is, or it is not set.</summary>
    public string? Problem =>
        Current is { } answer ? ProblemOf(answer.State, context.BackupMaxHours(), context.Time.GetUtcNow()) : null;

    /// <summary>Whether to ask now. Until pgBackRest is configured, a question starts no program.</summary>
    public bool IsDue =>
        _question.IsCompleted
        && (Current is not { State: not null } answer || context.Time.GetElapsedTime(answer.At) >= Interval);

    /// <summary>The answer since the last promotion. An earlier one may be about another history.</summary>
    private Answer? Current =>
        _answer is { } answer && answer.Promotion == context.StateFile.Stored.UsedPromotion ? answer : null;

    /// <summary>Begins a question, and returns at once. A cancelled question is due again.</summary>
    public void Begin(string archiveCommand, CancellationToken cancellationToken) =>
        _question = AskAsync(archiveCommand, context.StateFile.Stored.UsedPromotion, cancellationToken);

    internal static string? ProblemOf(BackupState? state, int hoursMax, DateTimeOffset now) =>
        state switch
        {
            _ when hoursMax == 0 || now - state?.Newest <= TimeSpan.FromHours(hoursMax) => null,
            null => $"backup_max_hours needs an archive of pgBackRest; {PgBackRestProgram.HowToName}",
            { Error: { } error } => $"no good backup of the last {hoursMax} h is known (backup_max_hours): {error}",
            _ => $"no good backup has ended in the last {hoursMax} h (backup_max_hours); take one, and check its job",
        };

    private async Task AskAsync(string archiveCommand, LogIndex promotion, CancellationToken cancellationToken)
    {
        // The caller may dispose of its source while the program is still ending.
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var state = await Task.Run(() => ReadAsync(archiveCommand, end.Token), end.Token);
        // A repository that is away for a moment raises no alert. Its backups count until they are too old.
        if (state is { Error: not null } && State is { Newest: not null } known && !(state.Newest >= known.Newest))
            state = known with { Error = state.Error };
        _answer = new Answer(state, promotion, context.Time.GetTimestamp());
    }

    private async Task<BackupState?> ReadAsync(string archiveCommand, CancellationToken cancellationToken)
    {
        if (PgBackRestProgram.CommandOf(context, archiveCommand) is not { } command)
            return null;
        var files = context.Files;
        var program = new PgBackRestProgram(files, command);
        BackupState state;
        try
        {
            var output = await program.RunAsync(["info", "--output=json"], InfoTimeout, cancellationToken);
            var timeline = TimelineFile.Newest(files);
            var history = TimelineFile.ForksOf(files, timeline).Add(new WalEnd(timeline, long.MaxValue));
            state = new BackupList(ControlFile.Of(files).System, history).Read(output);
        }
        catch (Exception e) when (e is DatabaseException or IOException)
        {
            state = new BackupState(Newest: null, Oldest: null, e.Message);
        }
        if (state.Error is null)
            return state;
        var firstLine = program.WithoutSecrets(state.Error).EnumerateRunes().TakeWhile(c => !Rune.IsControl(c));
        return state with { Error = string.Concat(firstLine.Take(BackupState.ErrorCharsMax)) };
    }

    private sealed record Answer(BackupState? State, LogIndex Promotion, long At);
}
