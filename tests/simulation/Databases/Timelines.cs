using Drcm.StateMachine.Events.Databases;

namespace Drcm.Simulation.Databases;

/// <summary>The timeline of each promotion. WAL is a text with one character for each record: the promotion that wrote it.</summary>
internal sealed class Timelines
{
    /// <summary>The data that all copies begin with.</summary>
    public const string FirstWal = "0";

    private readonly List<int> _numbers = [1];

    public IReadOnlyList<int> Numbers => _numbers;

    public int Of(string wal) => Of(wal[^1]);

    /// <summary>The first record of a new timeline. PostgreSQL gives it the number after the one that it has followed.</summary>
    public char Begin(string wal)
    {
        _numbers.Add(Of(wal) + 1);
        return (char)(FirstWal[0] + _numbers.Count - 1);
    }

    /// <summary>The history file: each earlier timeline, with the position where it was left.</summary>
    public WalEnd[] ForksOf(string wal) => [.. Enumerable.Range(1, wal.Length - 1).Where(i => wal[i] != wal[i - 1]).Select(i => new WalEnd(Of(wal[i - 1]), i))];

    private int Of(char record) => _numbers[record - FirstWal[0]];
}
