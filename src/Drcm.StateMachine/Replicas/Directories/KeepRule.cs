namespace Drcm.StateMachine.Replicas.Directories;

/// <summary>What happens to a file of the receiver that differs from the owner's. The numbers are sent.</summary>
public enum FileFate
{
    /// <summary>The owner has had it, and its resource has changed or deleted it.</summary>
    Replaced = 0,

    /// <summary>It is set aside as a precaution. The owner has probably had it.</summary>
    Kept = 1,

    /// <summary>It is set aside, and the owner has never had it, or has lost it.</summary>
    Lost = 2,
}

/// <summary>Decides which files a receiver sets aside before the first push of an owner
/// (docs/internals/directories.md).</summary>
/// <param name="QuietSince">Files that have not changed after this time are from the owner's line; 0: none is.</param>
/// <param name="HadAll">The copy had everything when the owner started, so the owner's resource must have caused each
/// difference.</param>
/// <param name="Base">As in <see cref="CopyLine"/>.</param>
public sealed record KeepRule(long QuietSince, bool HadAll, long Base)
{
    /// <summary>Part of the name of each folder with files that were set aside.</summary>
    public const string Mark = ".drcm-aside-";

    /// <summary>Ends the name of a subfolder with <see cref="FileFate.Lost"/> files.</summary>
    public const string LostMark = "-lost";

    /// <summary>The receiver was the owner, so no file of it is merely old.</summary>
    public bool HasWritten { get; init; }

    /// <summary>The folder beside a directory that takes what the pushes under one token replace.</summary>
    public static string FolderOf(string directory, LogIndex token) =>
        string.Create(CultureInfo.InvariantCulture, $"{directory}{Mark}{token.Value}");

    /// <param name="own">The receiver's lineage, like its record and its facts.</param>
    /// <param name="owners">The owner's lineage, like its line and its base.</param>
    public static KeepRule Of(
        CopyRecord record,
        CopyLineage own,
        DirectoryFacts facts,
        CopyLineage owners,
        string line,
        long @base
    )
    {
        var isOfLine =
            (record.Line, record.Place) == (line, facts.Place)
            && own.Newest <= record.Token
            && owners.Contains(record.Token)
            && facts.Now >= record.QuietSince;
        var hadAll = record.IsFinal && owners.Tokens is [.., var former, _] && former == record.Token;
        return new(isOfLine ? record.QuietSince : 0, hadAll, record.Place == facts.Place ? @base : 0)
        {
            HasWritten = own.Newest > record.Token || record.QuietSince == 0,
        };
    }

    /// <param name="changed">The ctime of the receiver's file, in ticks.</param>
    /// <param name="isChangedByOwner">The owner has changed the file since its start; if it lacks the file, the nearest
    /// folder.</param>
    public FileFate Of(long changed, bool isChangedByOwner) =>
        changed <= QuietSince ? (isChangedByOwner || !HadAll ? FileFate.Replaced : FileFate.Lost)
        : changed <= Base && (isChangedByOwner || !HasWritten) ? FileFate.Kept
        : FileFate.Lost;
}
