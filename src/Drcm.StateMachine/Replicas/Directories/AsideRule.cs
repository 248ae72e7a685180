namespace Drcm.StateMachine.Replicas.Directories;

/// <summary>What a push would replace in the receiving copy.</summary>
public enum CopyVerdict
{
    /// <summary>Nothing: the directory is empty.</summary>
    Empty,

    /// <summary>Only what the same run of the source has pushed before.</summary>
    Continued,

    /// <summary>Only an older state of the source's files, from another run.</summary>
    Older,

    /// <summary>Unknown: the node has no record of this directory.</summary>
    Unrecorded,

    /// <summary>Perhaps changes that the source has never received.</summary>
    Unsent,

    /// <summary>Files that were changed on the node while it was not the owner.</summary>
    Touched,
}

/// <summary>Decides whether a push (an rsync of a replicated directory) has to set aside the files that it deletes or
/// overwrites. It has to, unless the receiving copy is shown to be an older state of the source.</summary>
/// <remarks>The receiver calls it, so that changes which a failover has left there are moved to a separate folder
/// instead of lost. A fencing token identifies one ownership, and a lineage lists those whose changes a copy has. A run
/// is a period in which one node wrote. <c>AtMost</c> is the newest version that the receiver's files may
/// have.</remarks>
public static class AsideRule
{
    /// <summary>Part of the name of each folder with files that were set aside.</summary>
    public const string Mark = ".drcm-aside-";

    /// <param name="record">The receiver's record; null: it has none.</param>
    /// <param name="lineage">The receiver's lineage.</param>
    /// <param name="offered">What the source descends from; the last one is its present version.</param>
    /// <param name="isQuietSince">Whether no file has changed after that time. It reads the whole tree.</param>
    public static CopyVerdict Judge(
        CopyRecord? record,
        CopyLineage lineage,
        DirectoryFacts facts,
        ImmutableArray<CopyVersion> offered,
        Func<long, bool> isQuietSince
    )
    {
        ArgumentNullException.ThrowIfNull(lineage);
        ArgumentNullException.ThrowIfNull(facts);
        ArgumentNullException.ThrowIfNull(isQuietSince);
        if (facts.IsEmpty)
            return CopyVerdict.Empty;
        if (record is null || record.Place != facts.Place)
            return CopyVerdict.Unrecorded;
        if (lineage.Newest > record.Token || record.AtMost is not { } own || !offered.Any(v => v.Includes(own)))
            return CopyVerdict.Unsent;
        if (own.Run == offered[^1].Run)
            return CopyVerdict.Continued;
        return facts.Now >= record.QuietSince && isQuietSince(record.QuietSince)
            ? CopyVerdict.Older
            : CopyVerdict.Touched;
    }

    /// <summary>Whether the push has to keep the files that it replaces: for <c>Unrecorded</c>, <c>Unsent</c> and
    /// <c>Touched</c>.</summary>
    public static bool SetsAside(this CopyVerdict verdict) => verdict >= CopyVerdict.Unrecorded;

    /// <summary>The folder beside a directory that takes what the pushes under one token replace.</summary>
    public static string FolderOf(string directory, LogIndex token) =>
        string.Create(CultureInfo.InvariantCulture, $"{directory}{Mark}{token.Value}");
}
