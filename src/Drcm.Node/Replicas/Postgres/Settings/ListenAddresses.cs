using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Settings;

/// <summary>The <c>listen_addresses</c> of a running server, if the administrator has set it. Checks that replicas and
/// clients can connect.</summary>
/// <param name="Place">File and line.</param>
internal sealed record ListenAddresses(ImmutableArray<string> Names, string Place)
{
    private const string Query = """
        select setting, coalesce(sourcefile || ':' || sourceline, 'the command line') from pg_settings
        where name = 'listen_addresses' and source <> 'default'
        """;

    /// <returns>Null: drcm's default counts, which is all addresses.</returns>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public static async Task<ListenAddresses?> OfAsync(DatabaseSession session, CancellationToken cancellationToken) =>
        await session.AskAsync(Query, cancellationToken) is [[{ } value, { } place]]
            ? new([.. value.Split(',', StringSplitOptions.TrimEntries)], place)
            : null;

    /// <summary>Checks that the server listens where replicas connect. A host name may stand for any address of the
    /// node, but not <c>localhost</c>.</summary>
    /// <param name="address">Where the other nodes reach the server.</param>
    /// <returns>The remedy; null: they can connect.</returns>
    public string? WhyNoReplicas(string address) =>
        HasAll(address) || Has(address) || Names.Any(n => n is not ("" or "localhost") && !IsAddress(n))
            ? null
            : $"add {address} to listen_addresses in {Place} and restart PostgreSQL, or no replica connects";

    /// <summary>Checks that the server listens where clients connect. PostgreSQL binds its addresses only at its start.
    /// A floating address comes later, so listing it helps only with <c>ip_nonlocal_bind</c>. An unlisted address is a
    /// problem only if no other service could be its purpose (<c>IsCertain</c>).</summary>
    /// <returns>The remedy; null: clients can connect.</returns>
    public string? WhyNoClients(IEnumerable<ClientAddress> addresses) =>
        addresses.FirstOrDefault(a => !HasAll(a.Address) && (Has(a.Address) ? !MayBindForeign(a.Address) : a.IsCertain))
            is { } refused
            ? $"set listen_addresses = '*' in {Place} and restart PostgreSQL, "
                + $"or it refuses the clients of {refused.Address}"
            : null;

    private static bool IsAddress(string name) => name == "*" || IPAddress.TryParse(name, out _);

    private static bool IsVersion6(string address) => address.Contains(':', StringComparison.Ordinal);

    private static bool MayBindForeign(string address) =>
        BestEffort.Read(
            () => File.ReadAllText($"/proc/sys/net/ipv{(IsVersion6(address) ? 6 : 4)}/ip_nonlocal_bind").Trim() == "1",
            false
        );

    private bool HasAll(string address) => Names.Contains("*") || Has(IsVersion6(address) ? "::" : "0.0.0.0");

    private bool Has(string address) =>
        Names.Any(n => IPAddress.TryParse(n, out var listed) && listed.Equals(IPAddress.Parse(address)));
}
