using Drcm.TestHosts;

namespace Drcm.Chaos.Databases;

/// <summary>Folders of the administrator beside the data directory. drcm has not made them, so it must leave them as
/// they are.</summary>
internal static class SiteFolders
{
    /// <summary>In the names that look like those of drcm.</summary>
    public const string Date = "20200101-000000";

    private const string Endings = $"old new settings replaced-{Date} copy-{Date} diverged-{Date} unarchived-{Date}";

    /// <summary>Shell text. Each folder has a file with its name, and is older than anything that drcm keeps.</summary>
    public const string Make = $"""
        for ending in {Endings}; do
            folder={CopiedDatabase.Data}.$ending
            mkdir -p "$folder/base"
            echo "$folder" >"$folder/base/name"
            chown -R {PostgresProgram.Account} "$folder"
            touch -d '30 days ago' "$folder"
        done
        """;

    private const string Check = $$"""
        for ending in {{Endings}}; do
            folder={{CopiedDatabase.Data}}.$ending
            [ "$(find "$folder" -type f -exec cat {} + 2>&1)" = "$folder" ] || echo "$folder"
        done
        """;

    /// <returns>The folders that are missing or have other files, each with the name of the host.</returns>
    public static async Task<IEnumerable<string>> DamagedAsync(TestHost host, CancellationToken cancellationToken) =>
        (await host.RunAsync(["sh", "-c", Check], cancellationToken))
            .Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(f => $"{host.Name}:{f}");
}
