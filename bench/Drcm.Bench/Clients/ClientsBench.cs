using Drcm.TestHosts;

namespace Drcm.Bench.Clients;

/// <summary>Prints one table of failovers as clients feel them, with keepalived beside drcm.</summary>
internal sealed class ClientsBench
{
    private const int BusySecondsMax = 7 * 24 * 3600;

    private readonly HashSet<string> _chosen = [];
    private int _runs = 5;
    private int _busySeconds = 3600;

    private Row[] Rows =>
        [
            new("cut", "power cut of the owner", f => Addresses(f).WaitingAsync(isPlanned: false)),
            new("move", "planned move; keepalived is stopped for it", f => Addresses(f).WaitingAsync(isPlanned: true)),
            new("connections", $"power cut, {WaitingClients.ClientsMax} clients", f => Addresses(f).ConnectionsAsync()),
            new("pause", "pauses of the owner's daemon", f => Addresses(f).PauseAsync()),
            new("postgres", "planned move of PostgreSQL", f => PostgresRow.RunAsync(f, _runs)),
            new("pair", "power cut, two nodes without a witness", f => Addresses(f).PairAsync()),
            new("nginx", "power cut; drcm starts nginx, keepalived has it running", f => Addresses(f).NginxAsync()),
            new("busy", $"D = 0.2 s beside {BusyBench.Load} busy processes for {_busySeconds} s", f =>
                Addresses(f).BusyAsync(TimeSpan.FromSeconds(_busySeconds))
            ),
        ];

    /// <returns>Null: a word is neither a row nor an option with a valid number.</returns>
    public static ClientsBench? Parse(string[] words)
    {
        var bench = new ClientsBench();
        var rest = new Queue<string>(words);
        while (rest.TryDequeue(out var word))
        {
            if (word == "--runs")
                bench._runs = Number();
            else if (word == "--busy-seconds")
                bench._busySeconds = Number();
            else if (Array.Exists(bench.Rows, row => row.Name == word))
                bench._chosen.Add(word);
            else
                return null;
        }
        return bench is { _runs: > 0, _busySeconds: > 0 and <= BusySecondsMax } ? bench : null;

        int Number() => rest.TryDequeue(out var text) && int.TryParse(text, out var number) ? number : 0;
    }

    /// <returns>The exit code: 1 if a row could not be measured. The other rows still run.</returns>
    public async Task<int> RunAsync()
    {
        if (!TestPrograms.ArePackaged)
            Console.WriteLine("These figures describe no installed cluster: run make, and set DRCM_PROGRAMS.");
        if (!Keepalived.IsInstalled)
            Console.WriteLine("keepalived is not installed: no comparison");
        Console.WriteLine($"hangs: not told {WaitingClients.Patience.TotalSeconds} s after the address's first answer");
        Figures.PrintLine($"runs: {_runs}; median (least to most)", "drcm", "keepalived");
        var exitCode = 0;
        foreach (var row in Rows.Where(row => _chosen.Count == 0 || _chosen.Contains(row.Name)))
        {
            Console.WriteLine($"{row.Name}: {row.Title}");
            var figures = new Figures();
            try
            {
                await row.Measure(figures);
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                Console.WriteLine($"  not finished: {e.Message}");
                exitCode = 1;
            }
            figures.Print();
        }
        return exitCode;
    }

    private AddressRows Addresses(Figures figures) => new(figures, _runs);

    private sealed record Row(string Name, string Title, Func<Figures, Task> Measure);
}
