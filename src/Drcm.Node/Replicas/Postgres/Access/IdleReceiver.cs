namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>Decides whether a WAL receiver really streams if it shows <c>streaming</c> but has written no WAL. Either
/// the primary has nothing to send, or it no longer has the WAL and is about to close the connection. The age of the
/// process does not tell which, because a login may take long. Thread-safe.</summary>
internal sealed class IdleReceiver
{
    private static readonly TimeSpan ConnectedMin = TimeSpan.FromSeconds(0.5);

    private volatile Sighting? _firstSighting;

    /// <summary>Records that a query has shown the receiver, and returns whether it has stayed connected.</summary>
    /// <param name="process">The process id of the WAL receiver.</param>
    /// <param name="asked">When the query that shows the receiver was sent.</param>
    /// <param name="answered">When that answer came.</param>
    /// <returns>True: the receiver was connected half a second earlier too, so it counts as streaming.</returns>
    public bool HasLasted(string process, TimeSpan asked, TimeSpan answered)
    {
        if (_firstSighting is { } first && first.Process == process)
            return asked - first.At >= ConnectedMin;
        _firstSighting = new Sighting(process, answered);
        return false;
    }

    private sealed record Sighting(string Process, TimeSpan At);
}
