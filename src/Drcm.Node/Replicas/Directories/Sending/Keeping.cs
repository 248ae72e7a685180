using Drcm.Node.Replicas.Directories.Trees;
using Drcm.StateMachine;
using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Node.Replicas.Directories.Sending;

/// <summary>The step before an owner's first push to a node. A scan names what differs, the receiver says which of its
/// files may exist nowhere else, and those get a second name in its set-aside folder.</summary>
/// <remarks>Files that the owner never had, or has lost, go to a subfolder of their own. The others are set aside as a
/// precaution.</remarks>
/// <param name="judge">Asks the receiver about names. Each begins with 1 if the owner has changed that file, otherwise
/// with 0. The answer has one digit for each name: its <see cref="FileFate"/>.</param>
internal sealed class Keeping(
    RsyncRuns runs,
    RsyncWords words,
    PeerAnswer permission,
    Func<string[], Task<string>> judge
)
{
    /// <summary>Characters of the names in one request, each of which may take six bytes there.</summary>
    private const int RequestCharsMax = 100_000;

    /// <summary>The names that wait to be set aside, by <see cref="FileFate"/>.</summary>
    private readonly List<string>[] _kept =
    [
        [],
        [],
        [],
    ];
    private long? _room = permission.Room;

    /// <param name="began">The wall-clock time, in ticks, from which the resource may have changed files here.</param>
    /// <param name="spool">A folder for the names, of which there may be millions.</param>
    /// <exception cref="PushException">Not all files are kept.</exception>
    public async Task RunAsync(Transfer transfer, long began, string spool)
    {
        var path = Path.Combine(spool, $"names-{LocalCopy.NewName()}");
        await using var file = new FileStream(path, FileMode.CreateNew);
        File.Delete(path);
        await ListAsync(transfer, file);
        using var reader = new BinaryReader(file, Encoding.Latin1);
        var (tree, deletes) = (new Tree(words.Job.Directory), words.Job.Deletes);
        for (file.Position = 0; file.Position < file.Length; )
        {
            List<string> names = [];
            for (var chars = 0; chars < RequestCharsMax && file.Position < file.Length; chars += names[^1].Length + 1)
                names.Add(reader.ReadString());
            var fates = await judge([.. names.Select(name => (IsChanged(name) ? '1' : '0') + name)]);
            foreach (var (name, fate) in names.Zip(fates).Where(pair => pair.Second != '0'))
                _kept[fate - '0'].Add(name);
            if (_kept.Sum(kept => kept.Count) > ChangeList.NamesMax || file.Position == file.Length)
            {
                await KeepAsync(_kept[(int)FileFate.Lost], permission.Aside + KeepRule.LostMark);
                await KeepAsync(_kept[(int)FileFate.Kept], permission.Aside);
            }
        }

        // If pushes do not delete, a file that only the receiver has is no sign of a loss.
        bool IsChanged(string name) =>
            tree.ChangedNear(name) > began || (!deletes && tree.Look(name).Kind == FileKind.Missing);
    }

    /// <summary>The receiver has nothing below a new folder, but it may have a link of that name.</summary>
    private async Task ListAsync(Transfer transfer, FileStream file)
    {
        await using var writer = new BinaryWriter(file, Encoding.Latin1, leaveOpen: true);
        var (created, problem) = (new HashSet<string>(StringComparer.Ordinal), (string?)null);
        await transfer.ScanAsync(words, line =>
        {
            if (line.Item[0] == '.' || line.Name.Length == 0 || ChangeCut.FoldersOf(line.Name).Any(created.Contains))
                return;
            if (line is { IsFolder: true, IsNew: true })
                created.Add(line.Name);
            BestEffort.Do(() => writer.Write(line.Name), why => problem = why);
        });
        if (problem is not null)
            throw new IOException(problem);
    }

    private async Task KeepAsync(List<string> names, string folder)
    {
        if (names.Count == 0)
            return;
        await runs.WithListAsync(names.Select(RsyncRuns.Listed), async list =>
        {
            var needed = _room is null ? 0 : RsyncOutput.Read(await RunAsync(list, folder, isDryRun: true)).DiskBytes;
            if ((_room -= needed) < 0)
                throw NoRoom($"the {Words.Size(needed)}");
            _ = await RunAsync(list, folder, isDryRun: false);
        });
        names.Clear();
    }

    private async Task<string> RunAsync(string list, string folder, bool isDryRun)
    {
        var result = await runs.RunAsync(words.Keep(list, folder, isDryRun));
        if (RsyncOutput.Refused(result.ExitCode, result.Output) != FileExtras.None)
            result = await runs.RunAsync((words with { Extras = FileExtras.None }).Keep(list, folder, isDryRun));
        if (RsyncOutput.IsFull(result.Output))
            throw NoRoom("the files");
        if (result is { Succeeded: false, TimedOut: false, ExitCode: not 255 })
        {
            throw new PushException(
                PushOutcome.Failed,
                $"{words.Job.User} cannot keep the files that the push replaces in {AsideFolder} on "
                    + $"{runs.Order.To}, so "
                    + $"they stay; drcm logs {runs.Order.Follows} says why"
            );
        }
        runs.Require(result);
        return result.Output;
    }

    private string? AsideFolder => Path.GetDirectoryName(permission.Aside);

    private PushException NoRoom(string what) =>
        new(
            PushOutcome.Failed,
            $"{runs.Order.To} has no room in {AsideFolder} to keep {what} that the push would replace; "
                + "make room there, "
                + $"or move those files out of {words.Job.Directory} on {runs.Order.To}"
        );
}
