using System.Collections.Concurrent;
using Drcm.Node.Host.Files;
using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Configuration.Syntax.Crontabs;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Replicas.Directories.Sending;

/// <summary>A list of directories, as its script has last named it.</summary>
/// <param name="User">The account that has run the script.</param>
/// <param name="IsShared">The list has directories that either node pushes while it is active.</param>
internal sealed record ListUse(NodePair Pair, string User, bool IsShared)
{
    /// <summary>Changes with each edit of the list; empty: not known.</summary>
    public string Revision { get; init; } = "";

    /// <summary>The newest order for each of its directories.</summary>
    public ConcurrentDictionary<string, PushOrder> Orders { get; init; } = new(StringComparer.Ordinal);

    /// <summary>The directories that were named since the last complete run ended.</summary>
    public ConcurrentDictionary<string, bool> Named { get; init; } = new(StringComparer.Ordinal);

    /// <summary>Why a directory of the present run was not pushed; null: no such reason is known.</summary>
    public string? Failure { get; set; }
}

/// <summary>The scripts <c>file_system_sync/sync_LIST.sh</c> that have run on this node. The daemon runs them
/// itself after a start, when the other node returns, and before a planned move, so that none of these waits for cron.
/// The spool remembers those of both nodes, because the log does.</summary>
/// <remarks>Feature level 5 has stored only the names of lists. So the cron job of such a list runs once at once, or a
/// move before its next run would have no last push.</remarks>
internal sealed class ListScripts(string configurationDirectory, string folder, PushTools tools)
{
    /// <summary>Most lists that scripts may ask for; further ones are refused.</summary>
    public const int ListsMax = 64;

    private const string Prefix = "script-";

    public ConcurrentDictionary<string, ListUse> All { get; } =
        new(BestEffort.Read(() => Read(folder), []), StringComparer.Ordinal);

    /// <summary>The lists that only an earlier release has pushed or received here, and that have no script.</summary>
    private readonly string[] _inherited = BestEffort
        .Read(() => Directory.GetFiles(folder, $"{CopyHistory.ListPrefix}*"), [])
        .Select(path => Path.GetFileName(path)[CopyHistory.ListPrefix.Length..])
        .Where(list => !File.Exists(Path.Combine(folder, Prefix + list)))
        .ToArray();

    /// <summary>The run of the cron job of each inherited list, once that is installed.</summary>
    private readonly Dictionary<string, Task> _learning = new(StringComparer.Ordinal);

    public bool IsEmpty => All.IsEmpty && _inherited.Length == 0;

    public ListJobs Jobs { private get; init; } = new("/");

    /// <summary>Runs the cron job of each inherited list once, as far as it is installed. Like a run by cron, it may
    /// outlast the daemon.</summary>
    public Task LearnAsync(TimeSpan limit)
    {
        lock (_learning)
        {
            var unknown = _inherited.Where(list => !All.ContainsKey(list)).ToArray();
            foreach (var list in unknown)
            {
                if (!_learning.ContainsKey(list) && Jobs.Of(list) is { } job)
                    _learning.Add(list, RunJobAsync(list, job, limit));
            }
            return Task.WhenAll(unknown.Where(_learning.ContainsKey).Select(list => _learning[list]));
        }
    }

    private Task<ScriptResult> RunJobAsync(string list, CronJob job, TimeSpan limit) =>
        new ScriptRunner().RunAsync(
            new ScriptCall
            {
                Resource = default,
                Action = ScriptAction.Push,
                Context = new(tools.Self, LogIndex.None, $"first run of {list} after an upgrade"),
                Words = [$"{job.Shell} -c {ShellWords.Quoted(CronCommand.Text(job))}"],
                RunAs = new(job.User, ""),
                Timeout = limit,
            },
            CancellationToken.None
        );

    /// <summary>Notes a request of a script.</summary>
    /// <param name="isFirst">It begins a run. Cron may do that while the last run still pushes.</param>
    public ListUse Asking(SyncRequest request, NodePair pair, string user, bool isFirst)
    {
        var known = All.GetValueOrDefault(request.Name);
        if (known is not null && !isFirst)
            return known;
        var use = new ListUse(pair, user, request.IsShared) { Revision = isFirst ? request.Rules : "" };
        var text = $"{pair.Primary}\n{pair.Backup}\n{user}\n{use.IsShared}\n";
        if (known is null || (known.Pair, known.User, known.IsShared) != (pair, user, use.IsShared))
        {
            BestEffort.Do(() =>
                DurableFile.Replace(
                    Path.Combine(Directory.CreateDirectory(folder).FullName, Prefix + request.Name),
                    Encoding.UTF8.GetBytes(text)
                )
            );
        }
        return All[request.Name] = known is null ? use : use with { Orders = known.Orders, Named = known.Named };
    }

    /// <returns>Null: it is complete. Otherwise why it is not.</returns>
    public async Task<string?> RunAsync(
        string list,
        ResourceId follows,
        LogIndex token,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        var script = Path.Combine(configurationDirectory, "file_system_sync", $"sync_{list}.sh");
        if (!File.Exists(script))
            return $"there is no {script}; give the script of the list that name";
        if (!All.TryGetValue(list, out var use))
            return $"sync_{list}.sh has never run on {tools.Self}; run it";
        var call = new ScriptCall
        {
            Resource = follows,
            Action = ScriptAction.Push,
            Context = new(tools.Self, token, $"push of {list} before {follows} moves"),
            Words = [ShellWords.Quoted(script)],
            RunAs = new(use.User, ""),
            Timeout = limit,
        };
        var result = await tools.RunAsync(call, cancellationToken);
        return result.Succeeded ? null
            : result.TimedOut ? $"sync_{list}.sh was not complete after {limit.TotalSeconds:0} s"
            : WhyFailed(list);
    }

    public string WhyFailed(string list) =>
        All.GetValueOrDefault(list)?.Failure ?? $"sync_{list}.sh has failed; journalctl -t drcm-sync says why";

    private static KeyValuePair<string, ListUse>[] Read(string folder) =>
        [
            .. from path in Directory.GetFiles(folder, $"{Prefix}*")
            let lines = File.ReadAllLines(path)
            where lines is [_, _, _, "True", ..] && !path.EndsWith(PlacedFiles.Unfinished, StringComparison.Ordinal)
            let use = new ListUse(new(new(lines[0]), new(lines[1])), lines[2], IsShared: true)
            select KeyValuePair.Create(Path.GetFileName(path)[Prefix.Length..], use),
        ];
}
