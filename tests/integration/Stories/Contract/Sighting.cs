using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Stories.Contract;

/// <summary>What the hosts show of each <see cref="Subject"/> at one moment.</summary>
internal sealed class Sighting
{
    private static readonly string Script =
        "cd /; rows=$1\n"
        + string.Concat(
            Subject.All.Select(s =>
                $$"""
                    look() { {{s.Look}}; }
                    seen=$(look 1 2>/dev/null | sed 's/^/R/'; look 2 2>/dev/null | sed 's/^/C/')
                    [ -n "$seen" ] || if {{s.Remnant}} >/dev/null; then seen=s; else seen=.; fi
                    echo $seen

                    """
            )
        );

    /// <summary>For each host, a line for each subject; null: the host is off.</summary>
    private readonly string[]?[] _hosts;

    private Sighting(string[]?[] hosts) => _hosts = hosts;

    /// <param name="rows">How many rows the database has acknowledged.</param>
    public static async Task<Sighting> TakeAsync(TestNetwork network, int rows, CancellationToken cancellationToken) =>
        new(
            await Task.WhenAll(
                network.Hosts.Select(async host =>
                    host.IsOn
                        ? (
                            await host.RunAsync(["bash", "-c", Script, "look", $"{rows}"], cancellationToken)
                        ).Output.Split('\n')
                        : null
                )
            )
        );

    /// <summary>The letters of <see cref="ContractTable"/>; <c>2</c>: it runs twice on that host.</summary>
    public string Letters(Subject subject, Sighting before) =>
        string.Concat(
            _hosts.Select(
                (_, host) =>
                    (before.Line(host, subject), Line(host, subject)) switch
                    {
                        (_, var now) when now.Contains(' ', StringComparison.Ordinal) => '2',
                        (['R', ..] then, ['R', ..] now) => then == now ? '=' : 'N',
                        (_, var now) => now[0],
                    }
            )
        );

    private string Line(int host, Subject subject) => _hosts[host]?[Subject.All.IndexOf(subject)] ?? "-";
}
