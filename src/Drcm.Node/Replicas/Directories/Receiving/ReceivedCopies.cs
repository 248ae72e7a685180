using Drcm.Node.Host.Files;
using Drcm.Node.Host.Scripts.Native;
using Drcm.Node.Replicas.Directories.Trees;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Node.Replicas.Directories.Receiving;

/// <summary>Protects this node's files from incoming pushes. Before the first push of an owner, it says which of the
/// differing files have to be set aside (<see cref="KeepRule"/>), and provides the folder. All members throw
/// <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/> if a disk fails; the push is refused then.
/// </summary>
internal sealed class ReceivedCopies(NodeId self, CopyHistory copies, DataSafety safety)
{
    /// <summary>Space that stays free on the file system with the kept files, which often has the spool and the logs
    /// too.</summary>
    private const long ReserveBytes = 64 << 20;

    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <returns>The answer without its lock files, and the permit for the push; null: files have to be kept first.
    /// </returns>
    public (PeerAnswer Answer, Permit? Permit) Begin(CopyPlace place, NodeId from, PeerQuestion question)
    {
        var (copy, facts) = (copies.Records.Of(place), copies.Records.FactsOf(place));
        var (token, folder) = (new LogIndex(question.Token), AsideFolderOf(place, question));
        var answer = new PeerAnswer("", "", IsJudged: true)
        {
            IsOneFilesystem = DirectoryInspector.IsOneFilesystem(place.Directory),
            IsEmpty = facts.IsEmpty,
        };
        copy.Receiving(question.Line, isLast: question.HasLateWrites);
        if (copy.Record == CopyRecord.None)
            TidyAsideFolders(place, folder);
        if (facts.IsEmpty && !copy.Record.Accepts(token, question.Line, facts))
            copy.Accept(token, question.Line, facts);
        if (copy.Record.Accepts(token, question.Line, facts))
            return (answer, DataSafety.Covered(place.Directory));
        var above = Path.GetDirectoryName(folder)!;
        answer = answer with
        {
            Aside = folder,
            // Files cannot be linked or renamed across a mount point.
            Room = DirectoryInspector.HasMounts(place.Directory)
                ? Math.Max(0, new DriveInfo(above).AvailableFreeSpace - ReserveBytes)
                : null,
        };
        if (question.Step != PushStep.WithBackup)
            return (answer, null);
        Reserve(place, from, question);
        return (answer, DataSafety.Covered(place.Directory));
    }

    /// <returns>A digit of <see cref="FileFate"/> for each name.</returns>
    public string Judge(CopyPlace place, NodeId from, PeerQuestion question, CopyLineage owners)
    {
        var (record, facts) = (copies.Records.Of(place).Record, copies.Records.FactsOf(place));
        var rule = KeepRule.Of(record, copies.Of(place.Name), facts, owners, question.Line, question.Base);
        var tree = new Tree(place.Directory);
        FileFate[] fates =
        [
            .. from entry in question.Names ?? []
            let file = tree.Look(entry[1..])
            select file.Kind is FileKind.Missing or FileKind.Folder
                ? FileFate.Replaced
                : rule.Of(file.Changed, isChangedByOwner: entry[0] == '1'),
        ];
        if (fates.Any(fate => fate != FileFate.Replaced))
            Reserve(place, from, question);
        return string.Concat(fates.Select(fate => (char)('0' + (int)fate)));
    }

    /// <summary>Records that the owner has kept what only this node may have.</summary>
    /// <returns>In the answer, the folder with those files, if there are any.</returns>
    public (PeerAnswer Answer, Permit? Permit) Accept(CopyPlace place, NodeId from, PeerQuestion question)
    {
        var folder = AsideFolderOf(place, question);
        TidyAsideFolders(place, folder);
        var hasKept = Directory.Exists(folder);
        if (hasKept && question.Step == PushStep.WithBackup)
        {
            // Otherwise a power cut could put the files back, where the next push would destroy them.
            DirectoryInspector.Flush(folder);
            DirectoryInspector.Flush(place.Directory);
        }
        copies.Records.Of(place).Accept(new(question.Token), question.Line, copies.Records.FactsOf(place));
        return hasKept
            ? (new("", "", IsJudged: true, folder), DataSafety.Covered(place.Directory))
            : (
                new("", "", IsJudged: true),
                safety.Verified(place.Name.Name, place.Directory, $"the files are an older state of those on {from}")
            );
    }

    /// <summary>Records that the push which has begun is complete.</summary>
    /// <returns>The folder with the files that it has set aside by itself; empty: none.</returns>
    public string Complete(CopyPlace place, NodeId from, PeerQuestion question)
    {
        var (copy, facts) = (copies.Records.Of(place), copies.Records.FactsOf(place));
        var token = new LogIndex(question.Token);
        // A script of feature level 5 names its line only when it begins.
        question = question.Versions.Length > 0 ? question : question with { Versions = copy.Incoming?.Line ?? "" };
        var isAccepted = copy.Record.Accepts(token, question.Line, facts);
        if (copy.Incoming?.Line != question.Line || (!isAccepted && question.Step != PushStep.WithBackup))
            throw new IOException($"no push of {place.Directory} has begun under token {token}");
        var aside = isAccepted ? "" : Accept(place, from, question).Answer.Aside;
        copy.Received(new(token, question.Through ?? facts.Now, question.ChangedAt ?? facts.Now), facts);
        return aside;
    }

    /// <summary>Checks a push from a node or a script that cannot set files aside. Refuses it if this copy is known to
    /// have unsent changes, unless an operator overwrites them. Allowing the push deletes the copy's records.</summary>
    /// <returns>Why the push is refused; null: it is allowed.</returns>
    public string? WhyNotWithoutKeeping(CopyName name, NodeId from, bool isOverwriting)
    {
        var (newest, all) = (copies.Of(name).Newest, copies.Records.All(name).Where(c => c.Record != CopyRecord.None));
        var unsent = all.Where(c => newest > c.Record.Token || c.Record.QuietSince == 0).Select(c => c.Directory);
        if (unsent.Any() && !isOverwriting)
        {
            return $"{self} may have changes in {Words.List([.. unsent])} that {from} lacks, and "
                + $"{(name.IsList ? "the scripts" : "the release")} of {from} cannot set them aside; upgrade {from}, "
                + $"or compare the two copies and discard those changes with {name.Overwriting}";
        }
        foreach (var directory in unsent)
            _ = safety.Confirmed(name.Name, directory, $"an operator on {from}");
        foreach (var copy in all)
            copy.Forget();
        return null;
    }

    /// <summary>Creates the folder for replaced files. Only the receiving account may enter it, because the files lose
    /// the protection of their original directory.</summary>
    public static string MakeFolder(string folder, string user)
    {
        if (!Accounts.TryFindUser(user, out var account))
            throw new IOException($"there is no account {user}");
        try
        {
            Directory.CreateDirectory(folder, Private);
            OpenFolder.Use(Path.GetDirectoryName(folder)!, folder, open =>
            {
                var belongsToUser = FileFacts.Of(open.Place)?.User == account.User;
                if (!belongsToUser && Directory.EnumerateFileSystemEntries(open.Place).Any())
                    throw new IOException($"it does not belong to {user}; rename it");
                if (!belongsToUser)
                    new Ownership(account.User, account.Group).GiveTo(open.Handle);
                File.SetUnixFileMode(open.Handle, Private);
            });
            return folder;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new IOException($"the push needs the folder {folder} to keep the files it replaces: {e.Message}", e);
        }
    }

    private static string AsideFolderOf(CopyPlace place, PeerQuestion question) =>
        KeepRule.FolderOf(FileFacts.RealPath(place.Directory), new(question.Token));

    private void Reserve(CopyPlace place, NodeId from, PeerQuestion question) =>
        safety.SetAside(
            place.Name.Name,
            MakeFolder(AsideFolderOf(place, question), question.User),
            $"files in {place.Directory} that {from} lacks, or has in another version"
        );

    /// <summary>Removes the folders that nothing was moved to, and reports the others: also those that were filled
    /// while this node ran an earlier release, or before it lost its spool.</summary>
    private void TidyAsideFolders(CopyPlace place, string newest)
    {
        var real = FileFacts.RealPath(place.Directory);
        var folders = Directory
            .GetDirectories(Path.GetDirectoryName(real) ?? real, $"*{KeepRule.Mark}*")
            .Where(path => path.StartsWith(real + KeepRule.Mark, StringComparison.Ordinal))
            .Where(path => new DirectoryInfo(path).LinkTarget is null);
        foreach (var folder in folders)
        {
            if (!Directory.EnumerateFileSystemEntries(folder).Any())
            {
                Directory.Delete(folder);
                continue;
            }
            var known = safety.All.FirstOrDefault(item => item.Path == folder);
            var reason = known?.Reason ?? $"files in {place.Directory} that a push has set aside";
            if (known is null || folder == newest)
                safety.SetAside(place.Name.Name, folder, reason);
        }
    }
}
