using Drcm.StateMachine.Events.Databases;

namespace Drcm.Simulation.Databases;

/// <summary>The timeline of each promotion. WAL is a text with one character for each record: the promotion that wrote
/// it.</summary>
internal sealed class Timelines
{
    /// <summary>The data that all copies begin with.</summary>
    public const string FirstWal = "0";

    private readonly List<int> _numbers = [1];

    private readonly List<int> _promoted = [1];

    /// <summary>Those that primaries have had.</summary>
    public IReadOnlyList<int> Numbers => _promoted;

    /// <summary>Each promotion is forced to take a number above all earlier ones.</summary>
    public bool AreUnique { get; init; }

    public int Of(string wal) => Of(wal[^1]);

    /// <summary>The first record of a new timeline. PostgreSQL gives it the number after the one that it has
    /// followed.</summary>
    public char Begin(string wal)
    {
        _promoted.Add((AreUnique ? _numbers.Max() : Of(wal)) + 1);
        return Add(_promoted[^1]);
    }

    /// <summary>The same for restored data, which serve no client on that timeline.</summary>
    /// <param name="after">History files keep the numbers up to this one from being used.</param>
    public char BeginRestored(string wal, int after) => Add(Math.Max(Of(wal), after) + 1);

    /// <summary>The same for upgraded data, whose timelines begin again.</summary>
    public char BeginUpgraded() => Add(1);

    /// <summary>The history file: each earlier timeline, with the position where it was left.</summary>
    public WalEnd[] ForksOf(string wal) =>
        [
            .. Enumerable
                .Range(1, wal.Length - 1)
                .Where(i => wal[i] != wal[i - 1])
                .Select(i => new WalEnd(Of(wal[i - 1]), i)),
        ];

    private char Add(int timeline)
    {
        _numbers.Add(timeline);
        return (char)(FirstWal[0] + _numbers.Count - 1);
    }

    private int Of(char record) => _numbers[record - FirstWal[0]];
}
