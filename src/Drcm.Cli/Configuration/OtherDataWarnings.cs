namespace Drcm.Cli.Configuration;

/// <summary>The warnings of an apply about nodes that have another database in the place of their copy.</summary>
internal static class OtherDataWarnings
{
    /// <summary>A sentence for each node that the file adds to a database, and that will not copy it.</summary>
    public static async Task<ImmutableArray<string>> OfAsync(
        ControlClient client,
        ClusterDefinition definition,
        string file,
        CancellationToken cancellationToken
    )
    {
        if (!definition.Resources.OfType<DatabaseDefinition>().Any())
            return [];
        try
        {
            var request = new PostgresOtherDataRequest(ConfigText: file);
            return (await client.OneAsync(request, answer => answer.Postgres, cancellationToken)).Warnings;
        }
        catch (ControlException e) when (e.Code == ExitCodes.Usage)
        {
            // The daemon is of a release that does not know the question.
            return [];
        }
    }
}
