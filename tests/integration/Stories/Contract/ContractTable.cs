namespace Drcm.Integration.Tests.Stories.Contract;

/// <summary>What each operation leaves on the hosts, for each kind of resource. All resources are at home on
/// node1.</summary>
internal static class ContractTable
{
    /// <summary>A cell has a letter for each host:
    /// <c>R</c> runs; <c>=</c> runs, and was not interrupted; <c>N</c> runs, and was started again; <c>C</c> runs as
    /// the changed row says; <c>s</c> a standby runs; <c>.</c> it is absent; <c>-</c> the host is off. If words follow,
    /// the command has to refuse and to name them.</summary>
    private const string Text = """
        operation         | ip   | filesystem | drbd | service  | cron | application | postgres
        Restart           | N..  | N..        | N..  | N..      | N..  | N..         | =ss drcm postgres restart
        Stop              | ...  | ...        | ...  | ...      | ...  | ...         | ...
        Start             | R..  | R..        | R..  | R..      | R..  | R..         | Rss
        Move              | .R.  | .R.        | .R.  | .R.      | .R.  | .R.         | sRs
        CancelMove        | R..  | R..        | R..  | R..      | R..  | R..         | Rss
        Standby           | .R.  | .R.        | .R.  | .R.      | .R.  | .R.         | sRs
        Activate          | R..  | R..        | R..  | R..      | R..  | R..         | Rss
        Maintenance       | ...  | ...        | ...  | ...      | ...  | ...         | .ss
        EndMaintenance    | R..  | R..        | R..  | R..      | R..  | R..         | Rss
        ChangeRow         | C..  | C..        | C..  | C..      | C..  | C..         | =ss drcm postgres init
        Rollback          | R..  | R..        | R..  | R..      | R..  | R..         | =ss
        StopDaemon        | .R.  | .R.        | .R.  | .R.      | .R.  | .R.         | sRs
        StartDaemon       | R..  | R..        | R..  | R..      | R..  | R..         | Rss
        Shutdown          | .R.  | .R.        | .R.  | .R.      | .R.  | .R.         | .Rs
        RemoveNode        | .R.  | .R.        | .R.  | .R.      | .R.  | .R.         | .Rs
        RemoveRow         | ...  | ...        | ...  | ...      | ...  | ...         | ...
        Upgrade           | =..  | =..        | =..  | =..      | =..  | =..         | =ss
        Recover           | -R-  | -R-        | -R-  | -R-      | -R-  | -R-         | -R-
        TwoNodes          | -R   | -R         | -R   | -R       | -R   | -R          | -R
        """;

    private static readonly string[][] Lines =
    [
        .. Text.Split('\n').Select(line => line.Split('|', StringSplitOptions.TrimEntries)),
    ];

    /// <returns>Null: the table has no entry.</returns>
    public static Promise? Of(Operation operation, Subject subject) =>
        Lines
            .SingleOrDefault(line => line[0] == operation.ToString())
            ?.ElementAtOrDefault(Array.IndexOf(Lines[0], subject.Name))
            ?.Split(' ', 2) switch
        {
            [{ Length: > 0 } hosts] => new Promise(hosts, null),
            [var hosts, var command] => new Promise(hosts, command),
            _ => null,
        };
}

/// <summary>A cell of the table.</summary>
/// <param name="Hosts">A letter for each host. Two nodes use the first two.</param>
/// <param name="Instead">The command that the refusal names; null: the operation is not refused.</param>
internal sealed record Promise(string Hosts, string? Instead)
{
    public bool IsKeptBy(string seen) =>
        seen.Length <= Hosts.Length && Hosts.Zip(seen).All(h => h.First == h.Second || h is ('R', '=' or 'N'));
}
