using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Service.Postgres;

/// <summary>All PostgreSQL clusters of a host in Debian's layout, also those whose programs are no longer
/// installed.</summary>
internal static class DebianClusters
{
    /// <param name="debian">Their settings.</param>
    /// <returns><c>VERSION/NAME</c>; null: none has the port.</returns>
    public static string? WithPort(int port, string debian) =>
        BestEffort.Read(
            () =>
                Directory
                    .GetDirectories(debian)
                    .SelectMany(Directory.GetDirectories)
                    .Order(StringComparer.Ordinal)
                    .Where(cluster =>
                        Path.Combine(cluster, "postgresql.conf") is var settings
                        && File.Exists(settings)
                        && DatabasePrograms.Scan(FileOwner.Of(settings), settings, "port") == $"{port}"
                    )
                    .Select(cluster => Path.GetRelativePath(debian, cluster))
                    .FirstOrDefault(),
            null
        );
}
