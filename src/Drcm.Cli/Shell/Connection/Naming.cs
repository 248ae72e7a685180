namespace Drcm.Cli.Shell.Connection;

/// <summary>A person at a terminal reads short names. A pipe gets the full ones, which stay the same when the
/// configuration grows.</summary>
internal static class Naming
{
    /// <param name="isFull">The user has asked for JSON, or for all details.</param>
    public static async Task<ShortNames> NamesAsync(
        this ControlClient client,
        Terminal terminal,
        bool isFull,
        CancellationToken cancellationToken
    ) => isFull || !terminal.IsPerson ? ShortNames.None : ShortNames.Of(await client.StatusAsync(cancellationToken));
}
