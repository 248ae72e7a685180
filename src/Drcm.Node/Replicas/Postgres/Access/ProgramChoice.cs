namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>Follows the option <c>programs</c> while a server runs, so that a change needs no restart of the daemon.
/// The former folder stays in use until the new one has proved to have the major version of the data.</summary>
/// <param name="found">The files, as they were found with <paramref name="first"/>.</param>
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
