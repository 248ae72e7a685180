using Drcm.Node.Host.Clock;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Postgres;

namespace Drcm.Node.Service.Postgres;

/// <summary>What clients would miss on this node, as far as its files show that before it has the data. Afterwards,
/// <see cref="ReplicaComparison"/> asks both servers.</summary>
internal sealed class HostDifferences(NodeId self, PostgresNeeds needs)
{
    /// <summary>Keeps the question to another node small.</summary>
    private const int LinesMax = 200;

    private const int ShownMax = 3;

    private static readonly TimeSpan Timeout = Patience.For(TimeSpan.FromSeconds(5));

    /// <summary>Lines for replication name other nodes. Options may have a password.</summary>
    public static IEnumerable<string> AccessOf(DatabaseFiles files) =>
        from line in files.Owner.TextOf(files.Access).Split('\n')
        let words = line.Split('#')[0]
            .Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
            .TakeWhile(w => !w.Contains('=', StringComparison.Ordinal))
            .ToArray()
        where
            words is [var type, not "replication", _, _, ..]
            && (type == "local" || type.StartsWith("host", StringComparison.Ordinal))
        select string.Join(' ', words);

    /// <summary>For <see cref="PostgresNeeds.Access"/>.</summary>
    public static ImmutableArray<string> NeededAccess(DatabaseFiles files) => [.. AccessOf(files).Take(LinesMax)];

    /// <summary>A sentence; null: nothing is missing, or the copy brings the file.</summary>
    public string? OfAccess(DatabaseFiles files, bool isReplica)
    {
        if (!isReplica && files.Access.StartsWith($"{files.Data}/", StringComparison.Ordinal))
            return null;
        string[] lacking = [.. needs.Access.Except(AccessOf(files), StringComparer.Ordinal)];
        return lacking.Length == 0
            ? null
            : $"{files.Access} on {self} lacks lines of {needs.Node}, so clients may be locked out after a takeover: "
                + $"{string.Join("; ", lacking.Take(ShownMax))}"
                + $"{(lacking.Length > ShownMax ? $" and {lacking.Length - ShownMax} more" : "")}. "
                + $"Copy the file from {needs.Node}";
    }

    /// <summary>A sentence; null: nothing is missing, or the host does not list its locales.</summary>
    public async Task<string?> OfLocalesAsync(CancellationToken cancellationToken)
    {
        string[] needed = [.. needs.Locales.Where(l => l.Split('.')[0] is not ("C" or "POSIX"))];
        if (needed.Length == 0)
            return null;
        try
        {
            // The whole list of a host with all locales is longer than the output that is kept.
            var installed = await DatabasePrograms.RunHereAsync(
                [
                    "sh",
                    "-c",
                    "all=$(locale -a) && for l; do echo \"$all\" | grep -iF -- \"$l\"; done; test -n \"$all\"",
                    "sh",
                    .. needed.Select(l => l.Split('.', '@')[0]).Distinct(),
                ],
                Timeout,
                cancellationToken
            );
            string[] lacking = [.. needed.ExceptBy(installed.Split('\n').Select(Plain), Plain)];
            return lacking.Length == 0
                ? null
                : $"Databases with the locale {string.Join(" or ", lacking)} cannot be opened on {self}. "
                    + "Install it there";
        }
        catch (DatabaseException)
        {
            return null;
        }
    }

    /// <summary>The C library takes <c>de_DE.UTF-8</c> for <c>de_DE.utf8</c>.</summary>
    private static string Plain(string locale) =>
        locale.Replace("-", "", StringComparison.Ordinal).Trim().ToUpperInvariant();
}
