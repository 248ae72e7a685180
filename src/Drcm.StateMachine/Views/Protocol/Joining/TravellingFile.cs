namespace Drcm.StateMachine.Views.Protocol.Joining;

/// <summary>A script or a template on its way to another host.</summary>
/// <param name="Folders">Of the directories between that of cm.cfg and the file, the outermost first.</param>
public sealed record TravellingFile(string Path, byte[] Content, FileRights Rights, ImmutableArray<FileRights> Folders);

/// <param name="Owner"><c>user:group</c>.</param>
public sealed record FileRights(UnixFileMode Mode, string Owner);

/// <summary>Asks a node to store a file.</summary>
/// <param name="IsPreview">It only reports what it would do.</param>
public sealed record FileOrder(TravellingFile File, bool IsPreview);

/// <summary>What happens to one file on one node.</summary>
/// <param name="Path">Empty: it applies to all files.</param>
/// <param name="Detail">Where a replaced file is kept, or why the file is left out.</param>
public sealed record FileCopy(string Node, string Path, CopyOutcome Outcome, string Detail = "");

public enum CopyOutcome
{
    /// <summary>The node has the same content, mode and owner already.</summary>
    Same,
    Added,
    Replaced,
    LeftOut,
}
