using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Network;
using Drcm.Node.Peers.Solo;

namespace Drcm.Node.Resources.Addresses;

/// <summary>Asks neighbours on several interfaces at once, to see whether they are reachable. Not
/// thread-safe.</summary>
internal sealed class LinkQuestions : IDisposable
{
    private const int Rounds = 3;

    /// <summary>Wait between two questions, and after the last one.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly NeighbourQuestions _neighbours = new();

    /// <summary>Interfaces on which none of the neighbours answers. An interface on which no question can be sent does
    /// not count as silent.</summary>
    public HashSet<uint> SilentOf(IReadOnlyCollection<(uint Link, IPAddress Neighbour)> questions)
    {
        var silent = new HashSet<uint>();
        if (questions.Count == 0)
            return silent;
        _neighbours.Begin();
        for (var round = 0; round < Rounds && (round == 0 || silent.Count > 0); round++)
        {
            foreach (var (link, neighbour) in questions)
            {
                if (
                    (round == 0 || silent.Contains(link))
                    && _neighbours.Ask(neighbour, new FoundRoute(link, null, IsOnLink: true, null))
                    && round == 0
                )
                    silent.Add(link);
            }
            var until = MonotonicClock.Now + Interval;
            for (var rest = Interval; rest > TimeSpan.Zero && silent.Count > 0; rest = until - MonotonicClock.Now)
            {
                NeighbourQuestions.Wait(_neighbours.Descriptors, rest);
                _neighbours.Read((_, link) => silent.Remove(link));
            }
        }
        return silent;
    }

    public void Dispose() => _neighbours.Dispose();
}
