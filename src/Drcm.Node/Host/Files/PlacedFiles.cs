using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Views.Protocol.Joining;

namespace Drcm.Node.Host.Files;

/// <summary>Puts files on this host without losing what was there, and can undo that. Both programs compile this file.
/// Its methods flush what they have placed, and throw <see cref="IOException"/> and
/// <see cref="UnauthorizedAccessException"/>.</summary>
internal sealed class PlacedFiles
{
    /// <summary>Follows the name of what is kept. A number follows it if that name is taken.</summary>
    public const string Kept = ".drcm-old";

    /// <summary>Ends the name of a file while drcm writes it. Not <c>.new</c>, which people use for their own files.
    /// </summary>
    public const string Unfinished = ".drcm-tmp";

    private const UnixFileMode Permissions = (UnixFileMode)0b111_111_111;

    private readonly Stack<Action> _undo = new();

    /// <summary>A name for keeping what is at this path.</summary>
    public static string FreeNameBeside(string path) =>
        Enumerable
            .Range(1, int.MaxValue)
            .Select(n => n == 1 ? path + Kept : $"{path}{Kept}.{n}")
            .First(name => !Path.Exists(name));

    /// <summary>Stores a file of another node, unless it may not travel or a link is in its way.</summary>
    /// <param name="node">The name of this node.</param>
    /// <param name="directory">That of this node's cm.cfg.</param>
    public FileCopy Receive(string node, string directory, FileOrder order)
    {
        var (path, content, rights, folderRights) = order.File;
        var (mode, owner) = (rights.Mode, Ownership.Find(rights.Owner));
        if (TravellingFiles.WhyNot(path, directory, mode) is { } why)
            return new(node, path, CopyOutcome.LeftOut, why);
        var folders = TravellingFiles.FoldersOf(path, directory);
        if (folders.Append(path).FirstOrDefault(p => new FileInfo(p).LinkTarget is not null) is { } link)
            return new(node, path, CopyOutcome.LeftOut, $"{link} is a link on {node}");
        if (Directory.Exists(path))
            return new(node, path, CopyOutcome.LeftOut, $"it is a directory on {node}");
        if (!mode.HasFlag(UnixFileMode.UserExecute) && IsOpenOnlyHere(folders, folderRights))
            mode &= ~UnixFileMode.OtherRead;
        var present = new FileInfo(path);
        // A pipe has no length, so it is never opened.
        if (
            present.Exists
            && present.UnixFileMode == mode
            && present.Length == content.Length
            && (owner is null || owner == Ownership.Of(path))
            && (content.Length == 0 || File.ReadAllBytes(path).AsSpan().SequenceEqual(content))
        )
            return new(node, path, CopyOutcome.Same);
        var newFolders = folders.Zip(folderRights).Where(folder => !Directory.Exists(folder.First)).ToArray();
        if (newFolders.Select(folder => folder.Second).Append(rights).FirstOrDefault(LacksOwner) is { } lacking)
            return new(node, path, CopyOutcome.LeftOut, $"{node} lacks the user or the group of {lacking.Owner}");
        var kept = present.Exists ? FreeNameBeside(path) : null;
        if (!order.IsPreview)
        {
            foreach (var (folder, its) in newFolders)
                MakeFolder(directory, folder, its);
            Write(directory, path, content, mode, kept, owner);
            CloseKept(directory, path, mode);
        }
        return new(node, path, kept is null ? CopyOutcome.Added : CopyOutcome.Replaced, kept ?? "");
    }

    /// <summary>The file appears complete and with its mode, or not at all.</summary>
    /// <param name="root">Below it, no link is followed: other users may be able to write there.</param>
    /// <param name="kept">The new name of the file that is there; null: there is none.</param>
    /// <param name="owner">Null: this process.</param>
    public void Write(
        string root,
        string path,
        byte[] content,
        UnixFileMode mode,
        string? kept = null,
        Ownership? owner = null
    )
    {
        var (folder, name, keptName) = (Path.GetDirectoryName(path)!, Path.GetFileName(path), Path.GetFileName(kept));
        OpenFolder.Use(root, folder, open =>
        {
            var temporary = open[$"{name}.drcm-{Guid.NewGuid():N}"];
            try
            {
                WriteNew(temporary, content, mode, owner);
                // A script that is replaced may be about to run, so its name never disappears.
                if (keptName is null)
                    File.Move(temporary, open[name]);
                else
                    File.Replace(temporary, open[name], open[keptName]);
            }
            finally
            {
                if (File.Exists(temporary))
                    File.Delete(temporary);
            }
        });
        AtUndo(() => OpenFolder.Use(root, folder, open =>
            {
                if (keptName is null)
                    File.Delete(open[name]);
                else
                    File.Move(open[keptName], open[name], overwrite: true);
            }));
        OpenFolder.Use(root, folder, open => open.Flush());
    }

    /// <summary>A directory that exists stays as it is.</summary>
    public void MakeFolder(string path, UnixFileMode mode)
    {
        if (Directory.Exists(path))
            return;
        Directory.CreateDirectory(path, AuthKeyRules.DirectoryMode);
        AtUndo(() => Directory.Delete(path));
        File.SetUnixFileMode(path, mode & Permissions);
        DurableFile.FlushIfNew(path);
    }

    /// <summary>Renames a file or a directory.</summary>
    public void Move(string from, string to)
    {
        Directory.Move(from, to);
        AtUndo(() => Directory.Move(to, from));
        foreach (var folder in new[] { to, from }.Select(Path.GetDirectoryName).Distinct(StringComparer.Ordinal))
            DurableFile.FlushDirectory(folder!);
    }

    /// <summary>Adds a step to <see cref="Undo"/>, which takes the newest step first.</summary>
    public void AtUndo(Action undo) => _undo.Push(undo);

    /// <summary>Ends at the first step that fails.</summary>
    public void Undo()
    {
        while (_undo.TryPop(out var undo))
            undo();
    }

    /// <summary>Whether a closed folder protects a file on the sender, and none does here.</summary>
    private static bool IsOpenOnlyHere(IEnumerable<string> folders, IEnumerable<FileRights> ofSender) =>
        ofSender.Any(folder => !folder.Mode.HasFlag(UnixFileMode.OtherExecute))
        && folders
            .Zip(ofSender, (path, sent) => Directory.Exists(path) ? File.GetUnixFileMode(path) : sent.Mode)
            .All(mode => mode.HasFlag(UnixFileMode.OtherExecute));

    /// <summary>Former versions of a file that has become private may have the same passwords.</summary>
    private static void CloseKept(string root, string path, UnixFileMode mode) =>
        OpenFolder.Use(root, Path.GetDirectoryName(path)!, open =>
        {
            foreach (var kept in Directory.GetFiles(open.Place, $"{Path.GetFileName(path)}{Kept}*"))
                open.Restrict(Path.GetFileName(kept), (UnixFileMode.GroupRead | UnixFileMode.OtherRead) & ~mode);
        });

    private static void WriteNew(string path, byte[] content, UnixFileMode mode, Ownership? owner)
    {
        using var file = new FileStream(
            path,
            new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = AuthKeyRules.FileMode,
            }
        );
        file.Write(content);
        owner?.GiveTo(file.SafeFileHandle);
        File.SetUnixFileMode(file.SafeFileHandle, mode & Permissions);
        file.Flush(flushToDisk: true);
    }

    private void MakeFolder(string root, string path, FileRights rights)
    {
        var (outer, name) = (Path.GetDirectoryName(path)!, Path.GetFileName(path));
        OpenFolder.Use(root, outer, open => Directory.CreateDirectory(open[name], AuthKeyRules.DirectoryMode));
        AtUndo(() => OpenFolder.Use(root, outer, open => Directory.Delete(open[name])));
        OpenFolder.Use(root, path, open =>
        {
            if (Directory.EnumerateFileSystemEntries(open.Place).Any())
                throw new IOException($"{path}: somebody else has just made this folder");
            Ownership.Find(rights.Owner)?.GiveTo(open.Handle);
            File.SetUnixFileMode(open.Handle, rights.Mode & Permissions);
        });
        OpenFolder.Use(root, outer, open => open.Flush());
    }

    /// <summary>Root can own a file in place of a missing account, if everybody may use the file as its owner does.
    /// </summary>
    private static bool LacksOwner(FileRights rights) =>
        Ownership.Find(rights.Owner) is null
        && !rights.Mode.HasFlag(
            UnixFileMode.OtherRead
                | (rights.Mode.HasFlag(UnixFileMode.UserExecute) ? UnixFileMode.OtherExecute : UnixFileMode.None)
        );
}
