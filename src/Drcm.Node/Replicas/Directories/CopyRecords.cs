using System.Security.Cryptography;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Files;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Node.Replicas.Directories;

/// <summary>Identifies one replicated directory: that of a row of <c>[CM_REPLICATION]</c>, or one in a list of the
/// <c>file_system_sync</c> scripts.</summary>
/// <param name="Rules">The options that decide which files a push replaces.</param>
internal sealed record CopyPlace(CopyName Name, string Directory, string Rules = "")
{
    public static CopyPlace Of(ReplicationDefinition row) =>
        new(new CopyName(row.Name, IsList: false), row.Directory, $"{row.Mode} {row.Exclude}");
}

/// <summary>Stores the <see cref="CopyRecord"/> of each replicated directory: the versions that it has pushed or
/// received. They decide whether a push has to set replaced files aside. Each record is a file beside those of
/// <see cref="CopyHistory"/>, flushed before it counts. All members throw <see cref="IOException"/> or
/// <see cref="UnauthorizedAccessException"/> if the spool or the directory fails. Thread-safe.</summary>
/// <remarks>A push is one rsync run from the directory's owner to another node, and gives the content a version. A
/// record is a lower and an upper bound of the content: the versions that it includes (<c>AtLeast</c>), and the one
/// beyond which it has nothing (<c>AtMost</c>). A push loses nothing if the sender's lower bound covers the receiver's
/// upper bound. A token identifies one ownership; the spool is drcm's state directory.</remarks>
internal sealed class CopyRecords(string folder, Action<string, string> store)
{
    /// <summary>The most directories that one list may have. Each needs a file in the spool.</summary>
    private const int DirectoriesMax = 10_000;

    private const int NameBytes = 8;

    /// <summary>How long a failover waits for the files to be checked. A larger tree counts as changed.</summary>
    private static readonly TimeSpan TakeoverWalkTimeout = TimeSpan.FromSeconds(0.5);

    private readonly Lock _lock = new();

    public string BootId
    {
        get => field ??= IdentityReader.ReadBootId();
        set;
    }

    public DirectoryFacts FactsOf(CopyPlace place) => DirectoryInspector.FactsOf(place.Directory, place.Rules, BootId);

    /// <returns>Null: the directory has no record.</returns>
    public CopyRecord? Of(CopyPlace place) =>
        Path.Combine(folder, KeyOf(place)) is var path && File.Exists(path) ? Read(path).Record : null;

    /// <summary>The records of all directories of a row or list.</summary>
    public IEnumerable<(string Directory, CopyRecord Record)> All(CopyName name) => RecordFilesOf(name).Select(Read);

    /// <summary>Whether the newest complete push of the row or list has left a record of each directory. Releases
    /// before feature level 5 leave only the list of tokens in <c>CopyHistory</c>. If this is true, the receiver does
    /// not assume that such a release has pushed a directory without a record.</summary>
    public bool AreComplete(CopyName name) => File.Exists(Path.Combine(folder, CompleteMarkerOf(name)));

    public void MarkComplete(CopyName name)
    {
        if (!AreComplete(name) && RecordFilesOf(name).Length > 0)
            store(CompleteMarkerOf(name), "");
    }

    /// <summary>Deletes the records of a row or list. A push that leaves no records would make them untrue.</summary>
    public void Forget(CopyName name)
    {
        lock (_lock)
        {
            if (RecordFilesOf(name) is not [_, ..] files)
                return;
            foreach (var file in files.Append(Path.Combine(folder, CompleteMarkerOf(name))))
                File.Delete(file);
            DurableFile.FlushDirectory(folder);
        }
    }

    /// <summary>Records that the owner begins a push.</summary>
    /// <returns>The versions that the push offers.</returns>
    public string Pushing(CopyPlace place, LogIndex token)
    {
        var facts = FactsOf(place);
        try
        {
            return CopyVersion.TextOf(Change(place, record => record.Pushing(token, facts, NewName())).AtLeast);
        }
        catch (IOException) when (Of(place) is { } stored)
        {
            // A full spool makes a node hand over, and must not prevent the last push.
            // The push's number cannot be stored, and must not be used twice. Any stage before Writing, here Received,
            // makes the record begin a new series of versions under a random name.
            var ended = stored with { Stage = CopyStage.Received };
            return CopyVersion.TextOf(ended.Pushing(token, facts, NewName()).AtLeast);
        }
    }

    /// <summary>Clears the lower bound of each directory that is missing or empty. Its files may now exist only on
    /// other nodes, so a later push from here has to set them aside there.</summary>
    public void NoteMissing(CopyName name)
    {
        foreach (var (directory, _) in All(name))
        {
            if (BestEffort.Read(() => directory.Length > 0 && HasNoFiles(directory), true))
                Change(new CopyPlace(name, directory), record => record.Missing());
        }

        // After a repair of the file system, all that is left may be in lost+found.
        static bool HasNoFiles(string directory) =>
            Directory.EnumerateFileSystemEntries(directory).All(entry => Path.GetFileName(entry) == "lost+found");
    }

    /// <summary>Records which directories of a new owner have changed since their last push. A file that was lost
    /// meanwhile now exists only on other nodes, so the next push must not destroy it.</summary>
    public void NoteChanged(CopyName name)
    {
        var deadline = MonotonicClock.Now + TakeoverWalkTimeout;
        foreach (var (directory, known) in All(name))
        {
            if (known is not { Stage: not CopyStage.Writing, AtLeast.IsEmpty: false })
                continue;
            if (!ChangeTimes.IsQuietSince(directory, known.QuietSince, deadline - MonotonicClock.Now))
                Change(new CopyPlace(name, directory), record => record.Missing());
        }
    }

    /// <summary>Records that the resource has stopped in order, before the last push.</summary>
    public void Stopping(CopyPlace place, LogIndex token)
    {
        var facts = FactsOf(place);
        Change(place, record => record.Stopping(token, facts, NewName()));
    }

    /// <summary>Whether files may have changed since <see cref="Stopping"/>. The receiver of the push then raises its
    /// upper bound, so that a push from a node without those changes sets the files aside.</summary>
    public bool HasLateWrites(CopyPlace place) =>
        Of(place)?.MayPushLateWrites(at => ChangeTimes.IsQuietSince(place.Directory, at, TakeoverWalkTimeout)) != false;

    /// <returns>The record that is on disk now.</returns>
    public CopyRecord Change(CopyPlace place, Func<CopyRecord, CopyRecord> change)
    {
        lock (_lock)
        {
            var before = Of(place);
            if (before is null && RecordFilesOf(place.Name).Length >= DirectoriesMax)
                throw new IOException($"{place.Name.Name} has more than {DirectoriesMax} directories; list a parent");
            var after = change(before ?? new CopyRecord());
            if (!ReferenceEquals(after, before))
                store(KeyOf(place), $"{Uri.EscapeDataString(place.Directory)}\n{after}");
            return after;
        }
    }

    /// <summary>Returns a random, unique name.</summary>
    public static string NewName() => RandomNumberGenerator.GetHexString(2 * NameBytes, lowercase: true);

    private static (string Directory, CopyRecord Record) Read(string path) =>
        File.ReadAllText(path).Split('\n', 2) is [var directory, var text]
            ? (Uri.UnescapeDataString(directory), CopyRecord.Parse(text))
            : ("", new CopyRecord());

    private static string CompleteMarkerOf(CopyName name) => $"{CopyHistory.KeyOf(name)}@";

    private static string KeyOf(CopyPlace place) =>
        CompleteMarkerOf(place.Name)
        + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(place.Directory)), 0, NameBytes);

    private string[] RecordFilesOf(CopyName name) =>
        Directory.Exists(folder)
            ?
            [
                .. Directory
                    .EnumerateFiles(folder, $"{CompleteMarkerOf(name)}*")
                    .Where(path => Path.GetFileName(path).Length == CompleteMarkerOf(name).Length + (2 * NameBytes))
                    .Where(path => !path.EndsWith(PlacedFiles.Unfinished, StringComparison.Ordinal)),
            ]
            : [];
}
