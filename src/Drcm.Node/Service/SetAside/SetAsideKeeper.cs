using System.Collections.Concurrent;
using Drcm.Consensus;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.Service.SetAside;

/// <summary>The daemon's care for what this node has set aside. It measures it, deletes what is retired or what an
/// operator removes, and reports to the leader until the log says what the disk has.</summary>
/// <param name="report">Returns whether the report is in the log.</param>
internal sealed class SetAsideKeeper(
    NodeId self,
    DataSafety safety,
    Func<ClusterState> state,
    Func<DataReport, CancellationToken, Task<bool>> report,
    TimeProvider time
)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>Pause before an expired item is tried again that could not be deleted.</summary>
    private static readonly TimeSpan DeletionPause = TimeSpan.FromHours(1);

    private readonly KeptFiles _files = new(safety);
    private readonly Dictionary<KeptPath, long?> _sizes = [];
    private readonly Dictionary<KeptPath, DateTimeOffset> _tried = [];

    /// <summary>Who has deleted each path that the log may still list.</summary>
    private readonly ConcurrentDictionary<string, string> _deleted = new(StringComparer.Ordinal);

    private volatile IReadOnlyList<SetAsideData>? _measured;

    /// <summary>What this node has, as of the last look. Never waits for a disk.</summary>
    public IEnumerable<SetAsideData> Own =>
        (_measured ?? Listed().Values).Where(data => !_deleted.ContainsKey(data.Path));

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await CommonPause.EndAsync(Interval, cancellationToken);
            await LookAsync(cancellationToken);
        }
    }

    /// <summary>One round of the work. Not for several threads.</summary>
    public async Task LookAsync(CancellationToken cancellationToken)
    {
        AdoptListed();
        await DeleteExpiredAsync(cancellationToken);
        var measured = await MeasureAsync(cancellationToken);
        _measured = measured;
        if (state().Level >= FeatureLevel.Fifth)
            await ReportAsync(measured, cancellationToken);
        foreach (var path in _deleted.Keys.Except(Listed().Keys).Except(measured.Select(data => data.Path)))
            _deleted.TryRemove(path, out _);
    }

    /// <param name="by">The operator.</param>
    /// <returns>Null: it is deleted. Otherwise why it is not.</returns>
    public async Task<string?> RemoveAsync(string path, string by, CancellationToken cancellationToken) =>
        safety.All.FirstOrDefault(item => item.Path == path) is { } item
            ? await DeleteAsync(item, $"deleted by {by}", cancellationToken)
            : $"{self} has nothing set aside in {path}; drcm aside list shows the paths";

    private ImmutableSortedDictionary<string, SetAsideData> Listed() =>
        state().Nodes.GetValueOrDefault(self)?.SetAside ?? ImmutableSortedDictionary<string, SetAsideData>.Empty;

    /// <summary>After the loss of the spool, only the log knows the paths. Nothing shows that they are still the same
    /// data, so they get no timer.</summary>
    private void AdoptListed()
    {
        if (safety.HasRecord)
            return;
        foreach (var data in Listed().Values)
        {
            BestEffort.Do(() =>
                safety.Adopt(
                    new KeptItem(data.Subject, KeptPath.At(data.Path), [], data.Reason, data.Since, Until: null)
                )
            );
        }
    }

    private async Task DeleteExpiredAsync(CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        foreach (var item in safety.All.Where(item => item.Until <= now))
        {
            if (_tried.TryGetValue(item.Place, out var last) && now - last < DeletionPause)
                continue;
            var how = $"deleted after {DataSafety.RetiredAge.Days} days, because {item.Reason}";
            if (await DeleteAsync(item, how, cancellationToken) is not { } why)
                continue;
            _tried[item.Place] = now;
            safety.Notice($"{item.Subject}: {item.Path} is due for deletion, and stays: {why}");
        }
    }

    private async Task<string?> DeleteAsync(KeptItem item, string how, CancellationToken cancellationToken)
    {
        if (await _files.DeleteAsync(item, cancellationToken) is { } whyNot)
            return whyNot;
        _deleted[item.Path] = how;
        safety.Notice($"{item.Subject}: {item.Path} was {how}");
        return null;
    }

    private async Task<List<SetAsideData>> MeasureAsync(CancellationToken cancellationToken)
    {
        var (items, measured) = (safety.All, new List<SetAsideData>());
        foreach (var gone in _sizes.Keys.Except(items.Select(item => item.Place)).ToArray())
            _sizes.Remove(gone);
        foreach (var item in items)
        {
            var isKnown = _sizes.TryGetValue(item.Place, out var bytes);
            // Whoever fills a folder may end before it can say so.
            var isFilled =
                bytes is null && BestEffort.Read(() => Directory.EnumerateFileSystemEntries(item.Path).Any(), true);
            if (safety.TakeChange(item) || !isKnown || isFilled)
            {
                _sizes[item.Place] = bytes = await _files.MeasureAsync(item, cancellationToken);
                // The name of something deleted may be in use again.
                if (item.Place.IsThere)
                    _deleted.TryRemove(item.Path, out _);
            }
            if (bytes is { } size)
                measured.Add(new(item.Subject, item.Path, size, item.Reason, item.Since, item.Until));
        }
        return measured;
    }

    /// <summary>Ends at the first report that does not arrive. The next round begins again.</summary>
    private async Task ReportAsync(List<SetAsideData> measured, CancellationToken cancellationToken)
    {
        while (safety.Untold.TryPeek(out var replaced))
        {
            if (!await report(new(Replaced: replaced), cancellationToken))
                return;
            safety.Untold.TryDequeue(out _);
        }
        var listed = Listed();
        var wanted = measured
            .Where(data => data.Path.Length <= SetAsideData.PathCharsMax)
            .OrderBy(data => !listed.ContainsKey(data.Path))
            .Take(SetAsideData.PerNodeMax);
        DataReport[] due =
        [
            .. listed
                .Keys.Except(measured.Select(data => data.Path))
                .Select(path => new DataReport(
                    Removed: new(path, _deleted.GetValueOrDefault(path, "it is no longer there"))
                )),
            .. wanted.Where(data => data != listed.GetValueOrDefault(data.Path)).Select(data => new DataReport(data)),
        ];
        foreach (var next in due)
        {
            if (!await report(next, cancellationToken))
                return;
        }
    }
}
