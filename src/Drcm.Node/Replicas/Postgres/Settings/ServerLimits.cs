using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Settings;

/// <summary>The five settings for which a replica needs at least the values that its primary had. With a lower one it
/// does not start, or pauses its replay and cannot be promoted. PostgreSQL notes the needed values in <c>pg_control</c>
/// before that. drcm starts every server as a replica, so it uses this class to find the values that it has to
/// raise.</summary>
internal sealed class ServerLimits(DatabaseFiles files)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>Each setting with its name in the output of <c>pg_controldata</c>.</summary>
    private static readonly (string Name, string Label)[] All =
    [
        ("max_connections", "max_connections"),
        ("max_worker_processes", "max_worker_processes"),
        ("max_wal_senders", "max_wal_senders"),
        ("max_prepared_transactions", "max_prepared_xacts"),
        ("max_locks_per_transaction", "max_locks_per_xact"),
    ];

    /// <summary>The names as a list for SQL.</summary>
    public static string Names { get; } = $"({string.Join(", ", All.Select(l => $"'{l.Name}'"))})";

    /// <returns><c>NAME=VALUE</c> for each setting whose value in the files is too low.</returns>
    /// <exception cref="DatabaseException">The files cannot be read.</exception>
    public Task<string[]> TooLowAsync(CancellationToken cancellationToken) =>
        BelowAsync(
            async name => await new DatabasePrograms(files).ReadOwnSettingAsync(name, cancellationToken),
            cancellationToken
        );

    /// <summary>Whether the server has paused its replay until it is started with higher values.</summary>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public async Task<bool> IsReplayPausedAsync(DatabaseSession session, CancellationToken cancellationToken) =>
        await session.OneAsync(
            "select 1 from pg_stat_activity where backend_type = 'startup' and wait_event = 'RecoveryPause'",
            cancellationToken
        )
            is not null
        && await BelowAsync(
            name => session.OneAsync("select current_setting($1)", cancellationToken, name),
            cancellationToken
        )
            is [_, ..];

    private async Task<string[]> BelowAsync(Func<string, Task<string?>> valueOf, CancellationToken cancellationToken)
    {
        var lines = (
            await new DatabasePrograms(files).RunAsync("pg_controldata", ["-D", files.Data], Timeout, cancellationToken)
        ).Split('\n');
        var low = new List<string>();
        foreach (var (name, label) in All)
        {
            if (
                int.TryParse(
                    lines.FirstOrDefault(l => l.StartsWith($"{label} ", StringComparison.Ordinal))?.Split(':')[^1],
                    out var needed
                )
                && int.TryParse(await valueOf(name), out var value)
                && value < needed
            )
            {
                low.Add(string.Create(CultureInfo.InvariantCulture, $"{name}={needed}"));
            }
        }
        return [.. low];
    }
}
