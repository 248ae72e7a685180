using Drcm.Node.Host.Clock;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Tries PostgreSQL settings and <c>pg_hba.conf</c> lines of cm.cfg on this node's server, at a reload or a
/// start. If they fail, it restores the former ones. All nodes get the same lines, so one mistake could otherwise stop
/// every server.</summary>
internal sealed class SettingsTrial(ReplicaContext context)
{
    /// <summary>Time until lines that were refused before the reload are tried again. The error may have been in
    /// another file.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(30);

    /// <summary>How long to wait for new sessions to show the new lines. That usually takes milliseconds.</summary>
    private static readonly TimeSpan ReloadTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>Finds the errors that make <c>pg_hba.conf</c> unusable. A line that can never match has an error, too,
    /// but does not keep the file from being used.</summary>
    private const string HbaErrorsQuery =
        "select coalesce(error, 'a line is incomplete') from pg_hba_file_rules where type is null";

    /// <summary>A query for the digest (the hash) of the lines of cm.cfg that the session has loaded.</summary>
    public const string DigestInUse = $"select coalesce(current_setting('{SharedSettings.DigestName}', true), '')";

    private readonly DatabaseSettings _serverSettings = new(
        context.Files,
        context.Nodes,
        context.Settings,
        context.Tls
    );
    private readonly DatabaseServer _server = new(context.Files);

    /// <summary>Checks all files with these lines, has the server read them, and opens a new session.</summary>
    /// <returns>Null: the server uses them.</returns>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    /// <exception cref="IOException">A disk operation failed.</exception>
    public async Task<RefusedSettings?> RunAsync(
        SharedSettings lines,
        DatabaseSession session,
        CancellationToken cancellationToken
    )
    {
        var (settingsFile, isReloaded) = (context.Settings, false);
        settingsFile.OnTrial = lines;
        try
        {
            _ = _serverSettings.WriteIncluded();
            if (await WhyInvalidAsync(session, cancellationToken) is { } whyInvalid)
                return new RefusedSettings(lines.Digest, whyInvalid, MonotonicClock.Now + RetryPause);
            isReloaded = true;
            var log = new ServerLog(context.Files);
            _server.Reload();
            if ((await WhyNoSessionAsync(lines, cancellationToken) ?? log.WhyNoTls()) is { } why)
                return new RefusedSettings(lines.Digest, why);
            settingsFile.Kept = settingsFile.Kept with { Accepted = lines };
            return null;
        }
        finally
        {
            settingsFile.OnTrial = null;
            if (_serverSettings.WriteIncluded() && isReloaded)
                _server.Reload();
        }
    }

    /// <summary>Starts the server. If that fails, it tries the lines of a corrected cm.cfg, then those without the
    /// values that have waited for this start, then those of its last start.</summary>
    /// <exception cref="DatabaseException">It does not start with any of them.</exception>
    /// <exception cref="IOException">A disk operation failed.</exception>
    public async Task StartAsync(Func<Task> start)
    {
        var settingsFile = context.Settings;
        try
        {
            await start();
            settingsFile.AtLastStart = settingsFile.Accepted;
        }
        catch (DatabaseException e)
        {
            var (kept, wanted) = (settingsFile.Kept, context.WantedSettings());
            SharedSettings[] fallbacks = [wanted, kept.Loaded, kept.Started with { Access = kept.Accepted.Access }];
            foreach (
                var lines in fallbacks.Except([kept.Accepted]).Where(l => l.Digest != settingsFile.Refused?.Digest)
            )
            {
                if (!await TryStartWithAsync(lines, start))
                    continue;
                (settingsFile.Kept, settingsFile.AtLastStart) = (kept with { Accepted = lines, Loaded = lines }, lines);
                if (lines == wanted)
                    return;
                settingsFile.Refused = new RefusedSettings(wanted.Digest, e.Message);
                context.Notice($"{context.Database}: PostgreSQL runs with its former settings, because {e.Message}");
                return;
            }
            _ = BestEffort.Do(() => _serverSettings.WriteIncluded());
            throw;
        }
    }

    private async Task<bool> TryStartWithAsync(SharedSettings lines, Func<Task> start)
    {
        context.Settings.OnTrial = lines;
        try
        {
            _ = _serverSettings.WriteIncluded();
            await start();
            return true;
        }
        catch (DatabaseException)
        {
            return false;
        }
        finally
        {
            context.Settings.OnTrial = null;
        }
    }

    private async Task<string?> WhyInvalidAsync(DatabaseSession session, CancellationToken cancellationToken)
    {
        try
        {
            var programs = new DatabasePrograms(context.Files);
            _ = await programs.ReadOwnSettingAsync("port", cancellationToken);
            await programs.CheckSharedAsync(cancellationToken);
        }
        catch (DatabaseException e)
        {
            // The line in drcm's own file would not help an administrator.
            return e.Message.Split($" in file \"{context.Files.SharedSettings}\"")[0];
        }
        return await session.OneAsync(HbaErrorsQuery, cancellationToken) is { } error ? $"pg_hba: {error}" : null;
    }

    private async Task<string?> WhyNoSessionAsync(SharedSettings lines, CancellationToken cancellationToken)
    {
        var server = _server.Running ?? throw new DatabaseException("PostgreSQL does not run");
        for (var began = context.Time.GetTimestamp(); context.Time.GetElapsedTime(began) < ReloadTimeout; )
        {
            try
            {
                await using var session = await DatabaseSession.OpenAsync(
                    server,
                    context.Files.Owner,
                    cancellationToken
                );
                if (await session.OneAsync(DigestInUse, cancellationToken) == lines.Digest)
                {
                    return await NeededLibraries.OfSessionsAsync(session, cancellationToken)
                        ?? await TlsFiles.FindAsync(session, cancellationToken);
                }
            }
            // Neither a full server nor one that ends says anything about the lines.
            catch (DatabaseException e) when (!e.IsFull && !e.IsTimeout && _server.Running == server)
            {
                return $"a new session fails: {e.Message}";
            }
            await Task.Delay(AskInterval, context.Time, cancellationToken);
        }
        throw new DatabaseException("PostgreSQL does not read its settings");
    }
}
