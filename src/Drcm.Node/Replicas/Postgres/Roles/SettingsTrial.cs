using Drcm.Node.Host.Clock;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Tries lines of cm.cfg on the server of this node. If they fail, the former ones return.</summary>
internal sealed class SettingsTrial(CopySite site)
{
    /// <summary>Lines that were found wrong without a reload may only have met an error in another file.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(30);

    /// <summary>A server reads its files within milliseconds.</summary>
    private static readonly TimeSpan ReloadPatience = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>A line that can never match has an error, too, but does not keep the file from being used.</summary>
    private const string BadAccess =
        "select coalesce(error, 'a line is incomplete') from pg_hba_file_rules where type is null";

    public const string DigestInUse = $"select coalesce(current_setting('{SharedSettings.DigestName}', true), '')";

    private readonly DatabaseSettings _files = new(site.Files, site.Nodes, site.Settings, site.Tls);
    private readonly DatabaseServer _server = new(site.Files);

    /// <summary>Checks all files with these lines, has the server read them, and opens a new session.</summary>
    /// <returns>Null: the server uses them.</returns>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    /// <exception cref="IOException">The disk refuses.</exception>
    public async Task<RefusedSettings?> RunAsync(
        SharedSettings lines, DatabaseSession session, CancellationToken cancellationToken)
    {
        var (memory, isReloaded) = (site.Settings, false);
        memory.OnTrial = lines;
        try
        {
            _ = _files.WriteIncluded();
            if (await WhyNotReadAsync(session, cancellationToken) is { } wrong)
                return new RefusedSettings(lines.Digest, wrong, MonotonicClock.Now + RetryPause);
            isReloaded = true;
            var log = new ServerLog(site.Files);
            _server.Reload();
            if ((await WhyNoSessionAsync(lines, cancellationToken) ?? log.WhyNoTls()) is { } why)
                return new RefusedSettings(lines.Digest, why);
            memory.Kept = memory.Kept with { Accepted = lines };
            return null;
        }
        finally
        {
            memory.OnTrial = null;
            if (_files.WriteIncluded() && isReloaded) _server.Reload();
        }
    }

    /// <summary>Starts the server. If that fails, it tries the lines of a corrected cm.cfg, then those without the
    /// values that have waited for this start, then those of its last start.</summary>
    /// <exception cref="DatabaseException">It does not start with any of them.</exception>
    /// <exception cref="IOException">The disk refuses.</exception>
    public async Task StartAsync(Func<Task> start)
    {
        var memory = site.Settings;
        try
        {
            await start();
            memory.OfStart = memory.Accepted;
        }
        catch (DatabaseException e)
        {
            var (kept, wanted) = (memory.Kept, site.WantedSettings());
            SharedSettings[] others = [wanted, kept.Loaded, kept.Started with { Access = kept.Accepted.Access }];
            foreach (var lines in others.Except([kept.Accepted]).Where(l => l.Digest != memory.Refused?.Digest))
            {
                if (!await StartsAsync(lines, start)) continue;
                (memory.Kept, memory.OfStart) = (kept with { Accepted = lines, Loaded = lines }, lines);
                if (lines == wanted) return;
                memory.Refused = new RefusedSettings(wanted.Digest, e.Message);
                site.Notice($"{site.Database}: PostgreSQL runs with its former settings, because {e.Message}");
                return;
            }
            _ = BestEffort.Do(() => _files.WriteIncluded());
            throw;
        }
    }

    private async Task<bool> StartsAsync(SharedSettings lines, Func<Task> start)
    {
        site.Settings.OnTrial = lines;
        try
        {
            _ = _files.WriteIncluded();
            await start();
            return true;
        }
        catch (DatabaseException)
        {
            return false;
        }
        finally
        {
            site.Settings.OnTrial = null;
        }
    }

    private async Task<string?> WhyNotReadAsync(DatabaseSession session, CancellationToken cancellationToken)
    {
        try
        {
            var programs = new DatabasePrograms(site.Files);
            _ = await programs.ReadOwnSettingAsync("port", cancellationToken);
            await programs.CheckSharedAsync(cancellationToken);
        }
        catch (DatabaseException e)
        {
            // The line in drcm's own file would not help an administrator.
            return e.Message.Split($" in file \"{site.Files.SharedSettings}\"")[0];
        }
        return await session.OneAsync(BadAccess, cancellationToken) is { } error ? $"pg_hba: {error}" : null;
    }

    private async Task<string?> WhyNoSessionAsync(SharedSettings lines, CancellationToken cancellationToken)
    {
        var server = _server.Running ?? throw new DatabaseException("PostgreSQL does not run");
        for (var began = site.Time.GetTimestamp(); site.Time.GetElapsedTime(began) < ReloadPatience;)
        {
            try
            {
                await using var session = await DatabaseSession.OpenAsync(server, site.Files.Owner, cancellationToken);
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
            await Task.Delay(AskInterval, site.Time, cancellationToken);
        }
        throw new DatabaseException("PostgreSQL does not read its settings");
    }
}
