using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Settings;

namespace Drcm.Node.Replicas.Postgres.Server;

/// <summary>A superuser's session on the local server, opened at its first use and again when it breaks. The driver
/// keeps one open, because a takeover has no time for a new one.</summary>
internal sealed class LocalSession(DatabaseFiles files) : IAsyncDisposable
{
    /// <summary>Turns off two session timeouts where they exist. Older versions would refuse a login that names
    /// them.</summary>
    private const string NoLimits = """
        select set_config(name, '0', false) from unnest(array['idle_session_timeout', 'transaction_timeout']) name
        where current_setting(name, true) is not null
        """;

    private DatabaseSession? _session;
    private int _server;

    /// <returns>An open session. If it breaks, the next call opens another one.</returns>
    /// <exception cref="DatabaseException">The server does not run, or refuses the session.</exception>
    public async Task<DatabaseSession> GetAsync(CancellationToken cancellationToken)
    {
        var server = Postmaster.Of(files) ?? throw new DatabaseException("PostgreSQL does not run");
        if (_session is { IsOpen: true } open && _server == server.Id && !server.IsStopping)
            return open;
        await DisposeAsync();
        // A smart shutdown lets no client in, and waits until all sessions have ended.
        if (server.IsStopping)
            throw new DatabaseException("PostgreSQL is shutting down");
        _session = await LockedLogin.OpenAsync(server, files, cancellationToken);
        _server = server.Id;
        _ = await _session.AskAsync(NoLimits, cancellationToken);
        return _session;
    }

    public async ValueTask DisposeAsync()
    {
        if (_session is { } session)
            await session.DisposeAsync();
        _session = null;
    }
}
