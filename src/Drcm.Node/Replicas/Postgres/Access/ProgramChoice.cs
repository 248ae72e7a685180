namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>Follows the option <c>programs</c> of cm.cfg, the folder of PostgreSQL's programs, so that a change needs
/// no restart of the daemon. A new folder is used only once it has proved to have the data's major version.</summary>
/// <param name="found">The cluster's files, as found when the option had the value <paramref name="first"/>.</param>
/// <param name="named">The present value of the option.</param>
internal sealed class ProgramChoice(DatabaseFiles found, string first, Func<string> named)
{
    private string _accepted = first;

    public string Folder { get; private set; } = found.Programs;

    /// <summary>The present value of the option; empty: it is not set.</summary>
    public string Named => named();

    /// <summary>Why the present value is not used; null: it is.</summary>
    public string? Problem { get; private set; }

    public async Task RenewAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (Named is var wanted && wanted != _accepted)
            {
                Folder = await new DatabaseSearch(programs: wanted).ProgramsForAsync(found, cancellationToken);
                _accepted = wanted;
            }
            Problem = null;
        }
        catch (DatabaseException e)
        {
            Problem = e.Message;
        }
    }
}
