using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Node.Resources.Mounts;

/// <summary>Reports exclusive file systems that are mounted on this host, by drcm or by others: once for each
/// configuration, and after each change. Thread-safe.</summary>
internal sealed class MountMonitor : IDisposable
{
    /// <summary>A manual mount is noticed after this time at the latest.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Lock _looking = new();
    private readonly SemaphoreSlim _isAsked = new(0);
    private volatile Followed? _followed;
    private Followed? _told;
    private string _table = "";

    /// <summary>Called with the index of the configuration, in the order in which the table was read.</summary>
    public Action<LogIndex, ImmutableArray<SeenMount>>? Changed { get; set; }

    /// <summary>Returns at once; <see cref="RunAsync"/> does the check.</summary>
    public void Follow(LogIndex configuredAt, ClusterDefinition definition)
    {
        _followed = new Followed(configuredAt, definition);
        _isAsked.Release();
    }

    /// <summary>Checks now. Called after drcm has mounted or unmounted something, and before that is
    /// reported.</summary>
    public void Refresh()
    {
        lock (_looking)
        {
            if (_followed is not { } followed)
                return;
            var table = followed.HasExclusive ? Read() : "";
            if (followed == _told && table == _table)
                return;
            (_told, _table) = (followed, table);
            Changed?.Invoke(followed.ConfiguredAt, SeenMounts.Of(followed.Definition, table.Split('\n')));
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await _isAsked.WaitAsync(
                _followed is { HasExclusive: true } ? Interval : Timeout.InfiniteTimeSpan,
                cancellationToken
            );
            Refresh();
        }
    }

    public void Dispose() => _isAsked.Dispose();

    /// <summary>If the table cannot be read for a moment, it counts as unchanged.</summary>
    private string Read() => BestEffort.Read(() => File.ReadAllText(MountEntry.Table), _table);

    private sealed record Followed(LogIndex ConfiguredAt, ClusterDefinition Definition)
    {
        public bool HasExclusive { get; } =
            Definition.Resources.Any(r => r is FilesystemDefinition { IsExclusive: true });
    }
}
