using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Npgsql;

namespace Drcm.Node.Replicas.Postgres.Settings;

/// <summary>Checks that replicas could connect to this node's server as their primary, if cm.cfg demands TLS. The node
/// connects to itself as they would. Otherwise a bad certificate on a replica would show only after its
/// promotion.</summary>
internal static class OwnTls
{
    public const string Off = "set ssl = on, with a key and a certificate: replication_tls lets no replica connect";

    /// <returns>A clause with the remedy; null: they would, as far as is known.</returns>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public static async Task<string?> WhyRefusedAsync(
        ReplicaContext context,
        DatabaseSession own,
        CancellationToken cancellationToken
    )
    {
        if (context.Tls() is null)
            return null;
        if (await own.OneAsync("show ssl", cancellationToken) == "off")
            return Off;
        try
        {
            var self = context.Addresses(context.Self);
            await using var session = await DatabaseSession.OpenAsync(self, context.Files.Owner, cancellationToken);
            return null;
        }
        catch (DatabaseException e) when (!e.IsTimeout)
        {
            // An error that PostgreSQL itself sends comes after the TLS handshake, so TLS works.
            // Keep the words: nodes with the earlier drcm release a082b0a6 look for them before a switchover.
            return e.InnerException is PostgresException ? null : $"no standby can connect to it: {e.Message}";
        }
    }
}
