using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Directories.Receiving;
using Drcm.Node.Replicas.Directories.Trees;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Replicas.Directories.Sending;

/// <summary><c>drcm aside restore</c>: copies files that a node has set aside into the owner's directory. Folders and
/// files that exist stay as they are, unless the operator wants the files replaced.</summary>
internal sealed class AsideRestorer(RsyncRuns runs, DataSafety safety, AsideRestore request, bool isRemote)
{
    /// <summary>Most names that are listed for people.</summary>
    private const int ShownMax = 50;

    private readonly RsyncWords _words = new(runs.Order.Job, "", DirectoryInspector.ExtrasOf(runs.Order.Job.Directory));
    private readonly HashSet<string> _restored = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _conflicts = new(StringComparer.Ordinal);
    private string _replacedIn = "";

    /// <returns>Lines for the operator.</returns>
    /// <exception cref="PushException">Not all was copied.</exception>
    public async Task<ImmutableArray<string>> RunAsync(bool isDryRun)
    {
        var listing = $"ls {ShellWords.Quoted(request.Path)}";
        var listed = await runs.RunAsync(isRemote ? _words.OnReceiver(listing) : ["sh", "-c", listing]);
        runs.Require(listed);
        // Their names begin with the time, so the newest version of a file comes first.
        var folders = listed
            .Output.Split('\n')
            .Where(name => name is ['2', ..])
            .OrderDescending(StringComparer.Ordinal);
        var chosen = folders.Where(name => request.All || name.EndsWith(KeepRule.LostMark, StringComparison.Ordinal));
        foreach (var folder in chosen)
            await RestoreAsync($"{request.Path}/{folder}", isDryRun);
        var directory = _words.Job.Directory;
        return
        [
            $"{_restored.Count} file{(_restored.Count == 1 ? "" : "s")} "
                + $"{(isDryRun ? "would be " : "")}restored to {directory}",
            .. Shown(isDryRun ? _restored.Order(StringComparer.Ordinal) : []),
            .. Said(_replacedIn.Length > 0, $"The files that they replace are in {_replacedIn}"),
            .. Said(
                _conflicts.Count > 0,
                $"Not restored, because {directory} has something else of that name"
                    + (request.Replace ? ":" : " (--replace sets such files aside):")
            ),
            .. Shown(_conflicts),
            .. Said(
                chosen.Count() < folders.Count(),
                "Other files there are not known to be lost: the site may have deleted them. --all restores them too"
            ),
        ];

        static string[] Said(bool condition, string line) => condition ? [line] : [];

        static IEnumerable<string> Shown(IEnumerable<string> names) =>
            names.Take(ShownMax + 1).Select((name, i) => $"  {(i < ShownMax ? Tree.Shown(name) : "and more")}");
    }

    private async Task RestoreAsync(string folder, bool isDryRun)
    {
        List<ScanLine> differing = [];
        var scan = _words.Restore(folder, isRemote, "--dry-run", "--force", ScanLine.Format);
        runs.Require(await runs.ScanAsync(scan, differing.Add));
        var (tree, names, replaces) = (new Tree(_words.Job.Directory), new List<string>(), false);
        foreach (
            var line in differing.Where(line =>
                !line.IsMissing && line.Item[0] != '.' && !_restored.Contains(line.Name)
            )
        )
        {
            var kind = tree.Look(line.Name).Kind;
            var isBlocked = ChangeCut
                .FoldersOf(line.Name)
                .Any(f => tree.Look(f).Kind is FileKind.File or FileKind.Link);
            var mayReplace = request.Replace && kind != FileKind.Folder && !line.IsFolder;
            if (isBlocked || (kind != FileKind.Missing && !mayReplace))
            {
                _conflicts.Add(line.Name);
                continue;
            }
            names.Add(line.Name);
            replaces |= kind != FileKind.Missing;
            if (!line.IsFolder)
                _restored.Add(line.Name);
        }
        if (isDryRun || names.Count == 0)
            return;
        string[] existing = replaces
            ? ["--backup", $"--backup-dir={Reserve()}/{PeerAnswer.NewSubfolder()}"]
            : ["--ignore-existing"];
        // rsync would skip a name that begins like a comment, and ./ would send the mode of the folder.
        await runs.WithListAsync(names.Select(name => $"/{name}"), list =>
            runs.SendAsync(_words, words =>
                words.Restore(folder, isRemote, [.. existing, "--no-implied-dirs", "--from0", $"--files-from={list}"])
            )
        );
        if (replaces)
            _ = Reserve();
    }

    private string Reserve()
    {
        var order = runs.Order;
        var folder = KeepRule.FolderOf(FileFacts.RealPath(order.Job.Directory), order.Token);
        _replacedIn = ReceivedCopies.MakeFolder(folder, order.Script?.User ?? Environment.UserName);
        safety.SetAside(order.Place.Name.Name, folder, $"files in {order.Job.Directory} that a restore has replaced");
        return folder;
    }
}
