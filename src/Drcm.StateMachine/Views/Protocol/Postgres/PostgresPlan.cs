using System.Text.Json.Serialization;

namespace Drcm.StateMachine.Views.Protocol.Postgres;

/// <summary>What <c>drcm postgres init</c> would do now, as seen by the node that was asked.</summary>
/// <param name="Node">The node that answers, and whose data is used.</param>
/// <param name="Database"><c>postgres:nickname</c>.</param>
/// <param name="WhyNot">Why the database cannot begin now, each with its remedy; empty if it can.</param>
/// <param name="Bytes">Size of all databases of the node.</param>
/// <param name="Restarts">Settings for which PostgreSQL restarts.</param>
/// <param name="Unit">The systemd unit that drcm masks; empty if there is none.</param>
/// <param name="Others">The other nodes of the database.</param>
public sealed record PostgresPlan(
    string Node,
    string Database,
    ImmutableArray<string> WhyNot,
    long Bytes,
    ImmutableArray<string> Restarts,
    string Unit,
    ImmutableArray<PostgresHost> Others
)
{
    /// <summary>What ends or is lost when the database begins, each as a sentence.</summary>
    public ImmutableArray<string> Warnings
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];
}

/// <summary>What another node has before it copies the data.</summary>
/// <param name="Problem">Why it cannot copy the data, with the remedy; empty if it can.</param>
/// <param name="Directory">Its data directory; empty if it has none yet.</param>
/// <param name="Bytes">Size of the data that is replaced.</param>
/// <param name="HasUserData">True if that is more than an empty cluster: it is set aside, after a yes.</param>
/// <param name="IsReplica">True if it follows this database already, so that nothing is copied.</param>
/// <param name="IsSilent">True if it does not answer: it copies the data when it returns.</param>
public sealed record PostgresHost(
    string Node,
    string Problem,
    string Directory = "",
    long Bytes = 0,
    bool HasUserData = false,
    [property: JsonPropertyName("is_standby")] bool IsReplica = false,
    bool IsSilent = false
)
{
    /// <summary>True if its data are of this database, and last ran as a primary.</summary>
    public bool WasPrimary { get; init; }

    /// <summary>Names these data in the yes to their replacement; empty: there are none of users.</summary>
    public string DataName
    {
        get => field ?? "";
        init;
    } = "";

    /// <summary>What clients of the primary would miss there, each as a sentence with the remedy.</summary>
    public ImmutableArray<string> Warnings
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];
}

/// <summary>Between nodes only: what a copy needs on another node.</summary>
/// <param name="Cluster">As the row of cm.cfg has it.</param>
/// <param name="Version">Major version of PostgreSQL.</param>
/// <param name="System">Identifier that a cluster shares with its copies only.</param>
/// <param name="Libraries"><c>shared_preload_libraries</c>.</param>
public sealed record PostgresNeeds(
    string Node,
    string Cluster,
    int Version,
    int Port,
    long Bytes,
    string System,
    ImmutableArray<string> Libraries
)
{
    /// <summary>The option of that name; empty: it is not set.</summary>
    public string Programs
    {
        get => field ?? "";
        init;
    } = "";

    /// <summary>Settings for which a replica needs at least the value of the primary: <c>NAME=VALUE</c>.</summary>
    public ImmutableArray<string> Minimums
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>The locales of the databases.</summary>
    public ImmutableArray<string> Locales
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>The lines for clients in <c>pg_hba.conf</c>, without their options.</summary>
    public ImmutableArray<string> Access
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];
}
