using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Service.SetAside;
using Drcm.Node.Spool.Safety;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

/// <summary>What an operator does about the former data of a node.</summary>
internal static class KeptFolders
{
    /// <summary>Gives the yes for the data that the node has now.</summary>
    public static ReplicaContext Agreed(this ReplicaContext context)
    {
        if (ReplaceConsent.Fingerprint(context.Files) is { } data)
            context.ReplaceConsent.Store(new Consent(data, "operator test"));
        return context;
    }

    /// <summary>What the spool of the node has now.</summary>
    public static ImmutableArray<KeptItem> Kept(this TestDatabase database) => new DataSafety(database.Beside("")).All;

    /// <summary>As <c>drcm aside remove</c> does, for all that is set aside.</summary>
    /// <returns>Why something stays; null: nothing does.</returns>
    public static async Task<string?> RemoveKeptAsync(this ReplicaContext context)
    {
        context.Safety.InUse.Add(path => KeptData.WhyNeeded(context.Safety, [], path));
        foreach (var item in context.Safety.All)
        {
            if (await new KeptFiles(context.Safety).DeleteAsync(item, TestContext.Current.CancellationToken) is { } why)
                return why;
        }
        return null;
    }
}
