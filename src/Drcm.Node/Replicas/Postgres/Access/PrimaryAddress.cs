using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Replicas.Databases.Agent;
using Npgsql;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>The address and login with which other nodes reach a server, for base backups and streaming
/// replication.</summary>
/// <param name="Host">Address, or the directory of a socket.</param>
/// <param name="User">Role with the attribute REPLICATION.</param>
/// <param name="Password">Empty: the role needs none.</param>
internal sealed record PrimaryAddress(string Host, int Port, string User, string Password) : ServerAddress(Host, Port)
{
    /// <summary>The role that drcm creates on each primary for the other nodes.</summary>
    public const string Role = "drcm";

    private const int ConnectSeconds = 5;

    /// <summary>Interval of TCP keep-alives. Linux gives up after nine, so a connection that only waits for data ends
    /// after 100 s without its peer, instead of after two hours.</summary>
    private const int KeepAliveSeconds = 10;

    /// <summary>Null: PostgreSQL's programs use TLS if the server offers it, and drcm's sessions do not.</summary>
    public TlsRequirement? Tls { get; init; }

    /// <summary>What a replica shows as its <c>sender_host</c>.</summary>
    public string ShownHost => Tls is { Mode: ReplicationTls.VerifyFull } tls ? tls.Name : Host;

    /// <summary>The password and the settings for PostgreSQL's own programs.</summary>
    public ImmutableArray<string> Environment =>
        [$"PGOPTIONS={DatabaseSession.Settings}", .. Password.Length > 0 ? (string[])[$"PGPASSWORD={Password}"] : []];

    /// <summary>The content of a <c>passfile</c>.</summary>
    public string PasswordLine =>
        "*:*:*:*:"
        + Password.Replace("\\", "\\\\", StringComparison.Ordinal).Replace(":", "\\:", StringComparison.Ordinal)
        + "\n";

    /// <summary>The connection string for <c>primary_conninfo</c>. It has no password, because PostgreSQL logs it and
    /// shows it to monitoring roles.</summary>
    /// <param name="name">Shown by the primary as <c>application_name</c>.</param>
    /// <param name="passwords">A file with <see cref="PasswordLine"/>.</param>
    public string ConnInfo(string name, string passwords = "") =>
        // Only the process that copies logical slots uses the database.
        $"{PublicInfo(name)} dbname=postgres{(Password.Length > 0 ? $" passfile={Quote(passwords)}" : "")}";

    /// <summary>A connection string without secrets, for a program's arguments, which every user of the host can
    /// see.</summary>
    public string PublicInfo(string name) =>
        $"host={Quote(ShownHost)} port={Port} user={Quote(User)} application_name={Quote(name)} "
        + $"connect_timeout={ConnectSeconds} keepalives_idle={KeepAliveSeconds} keepalives_interval={KeepAliveSeconds}"
        // libpq would prefer Kerberos to TLS.
        + (Tls is null ? "" : $" hostaddr={Quote(Host)} sslmode={Tls.Word} gssencmode=disable")
        + (Tls is { Verifies: true } ? $" sslrootcert={Quote(Tls.Authorities)}" : "");

    public NpgsqlConnectionStringBuilder Login() =>
        new()
        {
            Host = Host,
            Port = Port,
            Username = User,
            Password = Password.Length > 0 ? Password : null,
            Timeout = ConnectSeconds,
            TcpKeepAlive = !IsSocket,
            TcpKeepAliveTime = IsSocket ? 0 : KeepAliveSeconds,
        };

    private bool IsSocket => Path.IsPathRooted(Host);

    private static string Quote(string value) =>
        $"'{value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("'", "\\'", StringComparison.Ordinal)}'";
}
