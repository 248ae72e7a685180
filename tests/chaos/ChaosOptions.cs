namespace Drcm.Chaos;

/// <summary>Options of one run.</summary>
/// <param name="Time">How long new faults are injected; the last one is healed afterwards.</param>
/// <param name="Hosts">3 or 5.</param>
/// <param name="Seed">The same seed, number of hosts and timing give the same faults in the same order, not at the same
/// moments.</param>
/// <param name="IsFast">Keep-alives every 20 ms, D = 200 ms; else the defaults.</param>
/// <param name="Broken">Name of a variant of <see cref="Broken.BrokenVariants"/> that must be caught; null:
/// none.</param>
/// <param name="Progress">Receives one line for each step.</param>
public sealed record ChaosOptions(
    TimeSpan Time,
    int Hosts,
    int Seed,
    bool IsFast = false,
    string? Broken = null,
    Action<string>? Progress = null
)
{
    /// <summary>Status and outages are compared with a client. That depends on times, so tests leave it out.</summary>
    public bool ChecksStatements { get; init; }

    /// <summary>The rows allow the longer lease, and the run fails if the owner of the address lacks it.</summary>
    public bool HasLongerLease { get; init; }

    /// <summary>The command that repeats this run.</summary>
    public string Replay =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"dotnet run -c Release --project tests/chaos -- --minutes {Time.TotalMinutes:0.##} --hosts "
                + $"{Hosts} --seed {Seed}"
        )
        + (IsFast ? " --fast" : "")
        + (HasLongerLease ? " --longer-lease" : "")
        + (Broken is null ? "" : " --break " + Broken);
}
