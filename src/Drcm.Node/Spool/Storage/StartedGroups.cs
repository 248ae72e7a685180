using Drcm.Node.Host.Files;
using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Spool.Storage;

/// <summary>The process groups of this node's actions. Processes that the start of an application leaves are the
/// application; after its stop script they are killed, also by a later incarnation. The next incarnation also finds
/// here which actions the previous one had not finished.</summary>
/// <remarks>Kept in the run directory. Each group has a line <c>resource group start-time</c>, the format of commit
/// 370a1c6, then a line <c>group work [home]</c> with later additions, which that commit ignores.</remarks>
internal sealed class StartedGroups
{
    /// <summary>Most groups with living processes for one resource. Only a broken monitor leaves more; the oldest are
    /// dropped first.</summary>
    private const int GroupsMax = 16;

    private const string Home = "home";

    private readonly Lock _lock = new();
    private readonly string _path;
    private readonly SortedDictionary<ResourceId, List<StartedGroup>> _groups = [];

    /// <summary>Applications whose last successful start has left its processes in its groups, as they were defined
    /// then.</summary>
    private readonly Dictionary<ResourceId, ResourceDefinition> _livingInGroups = [];
    private bool _isUnsaved;

    /// <summary>Called after each change, on the thread that made it.</summary>
    public Action? Changed { get; set; }

    public string RunDir { get; }

    public bool IsSameBoot { get; }

    /// <param name="isSameBoot">False: the host has booted since the file was written, so its content is void.</param>
    public StartedGroups(string runDir, bool isSameBoot)
    {
        (RunDir, IsSameBoot) = (runDir, isSameBoot);
        _path = Path.Combine(runDir, "groups");
        ControlGroups.Sweep();
        if (isSameBoot && File.Exists(_path))
            Read();
    }

    /// <summary>The process groups that a stop has to end: all except those of stop scripts.</summary>
    /// <param name="isKept">The node keeps the resource, so its pushes go on.</param>
    public IReadOnlyList<ProcessGroup> Of(ResourceId resource, bool isKept = false) =>
        [
            .. from g in All(resource)
            where g.Work != GroupWork.Stop && !(isKept && g.Work == GroupWork.Push)
            select g.Group,
        ];

    /// <summary>Actions whose script has not ended, of this or an earlier incarnation.</summary>
    public IReadOnlyList<StartedGroup> AtWork(ResourceId resource) =>
        [.. All(resource).Where(g => !g.IsBeside && ProcessGroups.IsLed(g.Group))];

    /// <summary>Process groups in which the application runs. When these and their control groups are empty, it has
    /// stopped. None: it may run elsewhere.</summary>
    public IReadOnlyList<ProcessGroup> HomesOf(ResourceId resource) =>
        [.. All(resource).Where(g => g.IsHome).Select(g => g.Group)];

    /// <summary>Whether the application was left running in its groups, and no process is there any more.</summary>
    public bool HasLeft(ResourceId application) =>
        HomesOf(application) is { Count: > 0 } homes
        && homes.All(g => ProcessGroups.IsEmpty(g) && ControlGroups.IsEmpty(g));

    /// <summary>Whether no process of the application is left. This is known only if its last successful start has left
    /// its processes in its groups. A later failed start with the same row did nothing outside of them
    /// either.</summary>
    public bool HasEnded(ResourceDefinition application)
    {
        var groups = All(application.Id);
        var isKnown = Array.Exists(groups, g => g.IsHome);
        lock (_lock)
            isKnown |= application.Equals(_livingInGroups.GetValueOrDefault(application.Id));
        return isKnown && groups.All(g => g.IsBeside || g.Work == GroupWork.Stop || ControlGroups.IsEmpty(g.Group));
    }

    public void Remember(ResourceId resource, ProcessGroup group, GroupWork work = GroupWork.Job)
    {
        lock (_lock)
        {
            if (!_groups.TryGetValue(resource, out var groups))
                _groups[resource] = groups = [];
            groups.Add(new StartedGroup(group, work));
            Write();
        }
        Changed?.Invoke();
    }

    /// <summary>Drops groups that have ended.</summary>
    /// <param name="started">The resource, if a start or watch has just succeeded, so that the processes in its groups
    /// are the application. If the groups are empty, the application runs elsewhere, and they prove nothing about
    /// it.</param>
    public void Tidy(ResourceId resource, ResourceDefinition? started = null)
    {
        var isHere = started is not null;
        lock (_lock)
        {
            if (isHere)
                _livingInGroups.Remove(resource);
            if (!_groups.TryGetValue(resource, out var groups))
                return;
            var left = groups
                .Where(g => (g.IsHome && !isHere) || !ProcessGroups.IsEmpty(g.Group) || !ControlGroups.IsEmpty(g.Group))
                .Select(g => isHere ? g with { IsHome = g.Work is GroupWork.Start or GroupWork.Watch } : g)
                .TakeLast(GroupsMax)
                .ToList();
            if (started is not null && left.Exists(g => g.IsHome))
                _livingInGroups[resource] = started;
            foreach (var ended in groups.ExceptBy(left.Select(g => g.Group), g => g.Group))
                ControlGroups.Remove(ended.Group);
            if (left.SequenceEqual(groups) && !_isUnsaved)
                return;
            if (left.Count == 0)
                _groups.Remove(resource);
            else
                _groups[resource] = left;
            Write();
        }
        Changed?.Invoke();
    }

    /// <summary>Drops the groups of a stopped resource, except for running pushes. Remembers that the resource ran in
    /// its groups, also if an earlier incarnation had started it.</summary>
    public void Forget(ResourceDefinition stopped)
    {
        lock (_lock)
        {
            if (!_groups.Remove(stopped.Id, out var groups))
                return;
            if (groups.Exists(g => g.IsHome))
                _livingInGroups[stopped.Id] = stopped;
            if (groups.FindAll(g => g.Work == GroupWork.Push && !ProcessGroups.IsEmpty(g.Group)) is [_, ..] pushes)
                _groups[stopped.Id] = pushes;
            foreach (var ended in groups.Where(g => g.Work != GroupWork.Push))
                ControlGroups.Remove(ended.Group);
            Write();
        }
        Changed?.Invoke();
    }

    private StartedGroup[] All(ResourceId resource)
    {
        lock (_lock)
            return _groups.TryGetValue(resource, out var groups) ? [.. groups] : [];
    }

    private void Read()
    {
        List<StartedGroup>? last = null;
        foreach (var line in File.ReadLines(_path))
        {
            var words = line.Split(' ');
            if (
                last is not null
                && Enum.TryParse<GroupWork>(words.ElementAtOrDefault(1), ignoreCase: true, out var work)
                && !words[0].Contains(':', StringComparison.Ordinal)
            )
            {
                last[^1] = last[^1] with { Work = work, IsHome = words[^1] == Home };
                continue;
            }
            // A nickname may have blanks.
            if (
                words.Length < 3
                || !ResourceId.TryParse(string.Join(' ', words[..^2]), out var resource)
                || !int.TryParse(words[^2], NumberStyles.None, CultureInfo.InvariantCulture, out var id)
                || !long.TryParse(words[^1], NumberStyles.None, CultureInfo.InvariantCulture, out var start)
            )
                continue;
            if (!_groups.TryGetValue(resource, out last))
                _groups[resource] = last = [];
            last.Add(new StartedGroup(new ProcessGroup(id, start), GroupWork.Job));
        }
    }

    private void Write()
    {
        var text = new StringBuilder();
        foreach (var (resource, groups) in _groups)
        {
            foreach (var (group, work, isHome) in groups)
            {
                text.Append(CultureInfo.InvariantCulture, $"{resource} {group.Id} {group.StartTime}\n");
                if (work != GroupWork.Job)
                    text.Append(CultureInfo.InvariantCulture, $"{group.Id} {work}{(isHome ? $" {Home}" : "")}\n");
            }
        }
        // This runs on the thread of a script, which must follow its process to the end. The run table is written to
        // the same directory and reports the failure.
        _isUnsaved = !BestEffort.Do(() => RunFile.Replace(RunDir, _path, text.ToString()));
    }
}
