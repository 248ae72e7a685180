using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;

namespace Drcm.Node.Replicas.Postgres.Settings;

/// <summary>Writes drcm's version of <c>pg_hba.conf</c> in the data directory, which PostgreSQL reads as its
/// <c>hba_file</c>. The lines for drcm come first, then those of cm.cfg and of the administrator's file, which stays as
/// it is. This lets the daemon and the other nodes' replicas log in, whatever the administrator's rules are.</summary>
internal sealed partial class HostAccess(DatabaseFiles files)
{
    /// <summary>From this version on, drcm's file can include the administrator's <c>pg_hba.conf</c>.</summary>
    private const int FirstWithInclude = 16;

    /// <summary>A query for the number of lines that drcm puts before its copy of the administrator's file. Messages
    /// subtract it, so that they name the line in the original. It adds 3 fixed lines (the comment, <c>local</c> and an
    /// empty one), the lines for the nodes, and those of cm.cfg.</summary>
    public const string OwnLines = $"""
        select 3 + count(*) + concat('0', current_setting('{SharedSettings.AccessCountName}', true))::int
        from pg_hba_file_rules
        where user_name = array['{PrimaryAddress.Role}'] and database = array['postgres', 'replication']
        """;

    /// <summary>The line that rejects nodes without TLS. A <c>hostssl</c> line would count as an error while <c>ssl</c>
    /// is off.</summary>
    private const string WithoutTls = $"hostnossl postgres,replication {PrimaryAddress.Role} all reject\n";

    /// <summary>The nodes may log in only with TLS.</summary>
    public bool RequiresTls { get; init; }

    /// <summary>Stores the file if it has to change. PostgreSQL uses it after its next start or a reload.</summary>
    /// <param name="nodes">Addresses of the nodes that copy the data.</param>
    /// <param name="shared">The lines of cm.cfg.</param>
    /// <returns>Whether it has changed.</returns>
    /// <exception cref="IOException">Not stored, or the administrator's file cannot be read.</exception>
    public bool Write(ImmutableArray<string> nodes, IEnumerable<string> shared)
    {
        var ofNodes = nodes
            .Select(n => $"host postgres,replication {PrimaryAddress.Role} {RangeOf(n)} scram-sha-256\n")
            .Prepend(RequiresTls ? WithoutTls : "");
        var text = $"""
            # Written by drcm. Changes here are lost: make yours in {files.Access}
            local postgres,replication "{files.Owner.Name}" peer
            {string.Concat(ofNodes)}
            {string.Concat(shared.Select(line => $"{line}\n"))}{AdministratorLines()}

            """;
        if (files.Owner.TextOf(files.OwnAccess) == text)
            return false;
        files.Owner.Store(files.OwnAccess, text);
        return true;
    }

    private static string RangeOf(string address) =>
        $"{address}/{(IPAddress.Parse(address).AddressFamily == AddressFamily.InterNetwork ? 32 : 128)}";

    private string AdministratorLines() =>
        files.Version >= FirstWithInclude
            ? $"include \"{files.Access.Replace("\"", "\"\"", StringComparison.Ordinal)}\""
            : Reference()
                .Replace(
                    files.Owner.Read(() => File.ReadAllText(files.Access)),
                    $"@{Path.GetDirectoryName(files.Access)}/"
                );

    /// <summary>The <c>@</c> of a relative <c>@FILE</c>, which lists users or databases. PostgreSQL looks for it beside
    /// the file that refers to it, so drcm's copy needs the full path.</summary>
    [GeneratedRegex(@"(?<=[\s,])@(?=[^/\s])", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex Reference();
}
