using Drcm.Cli.Shell.Connection;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Postgres;

namespace Drcm.Cli.Replicas.Postgres;

/// <summary>Requests that <c>drcm postgres init</c> and <c>restart</c> send to a node's daemon, which carries them out
/// for its own server. <c>name</c> is the database's name in cm.cfg.</summary>
internal static class PostgresRequests
{
    /// <summary>What <see cref="InitPostgresAsync"/> would do. The daemon asks the other nodes.</summary>
    public static Task<PostgresPlan> PostgresPlanAsync(
        this ControlClient client,
        string name,
        CancellationToken cancellationToken
    ) => client.OneAsync(new PostgresPreviewRequest(name), a => a.Postgres, cancellationToken);

    /// <summary>Initialises a replicated database from the data of the node.</summary>
    public static Task<CommandAnswer> InitPostgresAsync(
        this ControlClient client,
        string name,
        CancellationToken cancellationToken
    ) => client.CommandAsync(new PostgresInitRequest(name), cancellationToken);

    /// <summary>What <c>init --create</c> would do, which makes an empty database instead of using the node's data. The
    /// daemon asks the other nodes.</summary>
    public static Task<PostgresPlan> PostgresCreationPlanAsync(
        this ControlClient client,
        string name,
        CancellationToken cancellationToken
    ) => client.OneAsync(new PostgresCreatePreviewRequest(name), a => a.Postgres, cancellationToken);

    /// <summary>Restarts the replica of the node.</summary>
    public static Task<CommandAnswer> RestartPostgresAsync(
        this ControlClient client,
        string name,
        CancellationToken cancellationToken
    ) => client.CommandAsync(new PostgresRestartRequest(name), cancellationToken);
}
