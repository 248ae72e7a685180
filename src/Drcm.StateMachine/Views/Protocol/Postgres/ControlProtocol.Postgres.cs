namespace Drcm.StateMachine.Views.Protocol;

/// <content>The commands for PostgreSQL.</content>
public static partial class ControlProtocol
{
    /// <summary>Reports what <see cref="PostgresInit"/> would do, and changes nothing.</summary>
    public const string PostgresPreview = "postgres_preview";

    /// <summary>Begins a replicated database with the data of the node that is asked.</summary>
    public const string PostgresInit = "postgres_init";

    /// <summary>Reports what <see cref="PostgresCreate"/> would do, and changes nothing.</summary>
    public const string PostgresCreatePreview = "postgres_create_preview";

    /// <summary>Creates an empty PostgreSQL on the node that is asked, and begins a replicated database with it.
    /// </summary>
    public const string PostgresCreate = "postgres_create";

    /// <summary>Reports other databases in the place of copies: on the nodes that a file adds, or on one node.
    /// </summary>
    public const string PostgresOtherData = "postgres_other_data";

    /// <summary>A person agrees that a node replaces the other database that it has named.</summary>
    public const string PostgresAgree = "postgres_agree";

    /// <summary>Restarts the PostgreSQL of the node that is asked, which has a replica.</summary>
    public const string PostgresRestart = "postgres_restart";

    /// <summary>Between nodes only: a node that has the data of a PostgreSQL asks the leader to begin the database with
    /// it.</summary>
    public const string PostgresBegin = "postgres_begin";

    /// <summary>An operator discards rows of a replicated database that only lost copies have.</summary>
    public const string PostgresAcceptLoss = "postgres_accept_loss";

    /// <summary>Between nodes only: a node reports to the leader that it has deleted former data of a
    /// database.</summary>
    public const string PostgresDeleted = "postgres_deleted";

    /// <summary>Between nodes only: a node reports to the leader why its copy of a database counts for
    /// nothing.</summary>
    public const string PostgresSetAside = "postgres_set_aside";
}
