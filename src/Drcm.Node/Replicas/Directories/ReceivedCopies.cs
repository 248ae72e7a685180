using Drcm.Node.Host.Files;
using Drcm.Node.Host.Scripts.Native;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Node.Replicas.Directories;

/// <summary>Protects local changes from incoming pushes. Decides with <see cref="AsideRule"/> whether a push has to
/// keep the files that it replaces, and provides the folder into which rsync moves them. All members throw
/// <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/> if a disk fails; the push is refused
/// then.</summary>
/// <remarks>A push is one rsync run from a directory's owner to this node's copy. A token is the log index that
/// identifies one ownership. A lineage lists the tokens whose changes a copy has. A version is the state that one push
/// carries, and a record stores the versions of a copy. An answer is judged if the receiver has decided what to set
/// aside. A list is a set of directories that the <c>sync_*.sh</c> scripts push.</remarks>
internal sealed class ReceivedCopies(NodeId self, CopyHistory copies, DataSafety safety)
{
    /// <summary>Space that stays free on the file system with the kept files, which often has the spool and the logs
    /// too.</summary>
    private const long ReserveBytes = 64 << 20;

    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>Records that a push begins.</summary>
    /// <returns>The answer for the sender. The caller adds the lock file for rsync.</returns>
    public PeerAnswer Begin(CopyPlace place, NodeId from, ImmutableArray<CopyVersion> offered, PeerQuestion question)
    {
        var token = new LogIndex(question.Token);
        var (records, lineage) = (copies.Records, copies.Of(place.Name));
        var (record, facts) = (records.Of(place), records.FactsOf(place));
        // An earlier release has recorded a complete push of this owner, but not its version.
        var verdict =
            record is null && !question.IsNewList && !records.AreComplete(place.Name) && lineage.Newest == token
                ? CopyVerdict.Continued
                : AsideRule.Judge(record, lineage, facts, offered, at => ChangeTimes.IsQuietSince(place.Directory, at));
        if (record is null)
            TidyAsideFolders(place, token);
        var answer = new PeerAnswer(
            "",
            "",
            IsJudged: true,
            IsOneFilesystem: DirectoryInspector.IsOneFilesystem(place.Directory)
        );
        if (verdict.SetsAside())
        {
            var folder = MakeFolder(AsideFolderOf(place, token), question.User);
            var reason = safety.All.FirstOrDefault(item => item.Path == folder)?.Reason;
            safety.SetAside(place.Name.Name, folder, reason ?? Reason(verdict, place, from));
            // Kept files need extra room if they cannot be renamed across a mount point, or if failed pushes have each
            // kept a version of them.
            var needsRoom =
                DirectoryInspector.HasMounts(place.Directory) || Directory.EnumerateFileSystemEntries(folder).Any();
            answer = answer with
            {
                Aside = folder,
                Room = needsRoom ? Math.Max(0, new DriveInfo(folder).AvailableFreeSpace - ReserveBytes) : null,
            };
        }
        records.Change(place, known => known.Receiving(token, offered, facts, verdict, question.HasLateWrites));
        if (verdict == CopyVerdict.Older)
            safety.Verified(place.Name.Name, place.Directory, $"the files are an older state of those on {from}");
        return answer;
    }

    /// <summary>Records that the push which has begun is complete.</summary>
    /// <returns>The folder with the files that the pushes under this token have set aside; empty: none.</returns>
    public string Complete(CopyPlace place, LogIndex token, bool hasLateWrites)
    {
        var facts = copies.Records.FactsOf(place);
        var (folder, wasSettingAside) = (AsideFolderOf(place, token), copies.Records.Of(place) is { AtMost: null });
        if (wasSettingAside)
            TidyAsideFolders(place, token);
        var hasKept = wasSettingAside && Directory.Exists(folder);
        if (hasKept)
        {
            // Otherwise a power cut could put the files back, where the next push would destroy them.
            DirectoryInspector.Flush(folder);
            DirectoryInspector.Flush(place.Directory);
        }
        copies.Records.Change(place, known =>
            known.Received(token, facts, hasLateWrites)
            ?? throw new IOException($"no push of {place.Directory} has begun under token {token}")
        );
        return hasKept ? folder : "";
    }

    /// <summary>Checks a push from a node that cannot set files aside. Refuses it if this copy is known to have unsent
    /// changes, unless an operator overwrites them. Allowing the push deletes the copy's records.</summary>
    /// <returns>Why the push is refused; null: it is allowed.</returns>
    public string? WhyNotWithoutKeeping(CopyName name, NodeId from, bool isOverwriting)
    {
        var lineage = copies.Of(name);
        var unsent = copies.Records.All(name).Where(r => r.Record.HasUnsent(lineage)).Select(r => r.Directory).ToList();
        if (unsent.Count > 0 && !isOverwriting)
        {
            return $"{self} may have changes in {Words.List(unsent)} that {from} lacks, and "
                + $"{(name.IsList ? "the scripts" : "the release")} of {from} cannot set them aside; upgrade {from}, "
                + $"or compare the two copies and discard those changes with {name.Overwriting}";
        }
        foreach (var directory in unsent)
            safety.Confirmed(name.Name, directory, $"an operator on {from}");
        copies.Records.Forget(name);
        return null;
    }

    private static string AsideFolderOf(CopyPlace place, LogIndex token) =>
        AsideRule.FolderOf(FileFacts.RealPath(place.Directory), token);

    private string Reason(CopyVerdict verdict, CopyPlace place, NodeId from) =>
        $"files in {place.Directory} that {from} lacks, or that its push has overwritten; "
        + verdict switch
        {
            CopyVerdict.Unsent => $"{from} may never have received the newest changes on {self}",
            CopyVerdict.Touched => $"files may have changed on {self} after the last complete push",
            _ => $"{self} had no record of this copy",
        };

    /// <summary>Creates the folder for replaced files. Only the receiving account may enter it, because the files lose
    /// the protection of their original directory.</summary>
    private static string MakeFolder(string folder, string user)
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

    /// <summary>Removes the folders that nothing was moved to, and reports the others: also those that were filled
    /// while this node ran an earlier release, or before it lost its spool.</summary>
    private void TidyAsideFolders(CopyPlace place, LogIndex token)
    {
        var (real, newest) = (FileFacts.RealPath(place.Directory), AsideFolderOf(place, token));
        var folders = Directory
            .GetDirectories(Path.GetDirectoryName(real) ?? real, $"*{AsideRule.Mark}*")
            .Where(path => path.StartsWith(real + AsideRule.Mark, StringComparison.Ordinal))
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
