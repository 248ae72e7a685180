using System.Text.Json.Serialization;
using Drcm.Node.Replicas.Directories.Sending;
using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Node.Replicas.Directories;

/// <summary>The request that a pushing node sends to the receiver before and after a push of a replicated directory,
/// over the TLS connections of the cluster log.</summary>
/// <remarks>A push is an rsync run; asking first lets the receiver refuse a former owner or stale data. A row is a line
/// of <c>[CM_REPLICATION]</c>, and a list is the set of directories of a cron script. The fencing token identifies one
/// ownership, and a lineage lists the tokens whose changes a directory has. The feature level rises once all nodes are
/// upgraded.</remarks>
/// <param name="Name">Name of the row or list.</param>
/// <param name="Token">Token under which the asking node writes.</param>
/// <param name="Lineage">Lineage of the asking node's copy.</param>
/// <param name="IsDone">True: reports a complete push. False: asks whether a push may begin.</param>
/// <param name="Primary">For a list: the primary node in <c>my_cluster_info.sh</c>; empty for a row.</param>
/// <param name="IsOverwriting">An operator has given up changes that only the other node has.</param>
/// <param name="SetsAside">The asking side can keep what it replaces. False before feature level 5; a receiver with
/// unsent changes then refuses, unless an operator overwrites them.</param>
/// <param name="Directory">The directory whose push begins or ends; empty: nothing will be changed yet.</param>
/// <param name="Rules">The options that decide which files the push replaces.</param>
/// <param name="Versions">The <see cref="CopyLine.Versions"/> of the source.</param>
/// <param name="User">Account of the receiving rsync.</param>
/// <param name="IsDirectoryDone">The push of the directory is complete. A list may have further ones.</param>
/// <param name="IsNewList">The directory is from a list that scripts before feature level 5 did not read. So an earlier
/// complete push does not show that its files can be replaced safely.</param>
/// <param name="HasLateWrites">At its beginning: this is a last push, which may carry writes from after the stop.
/// </param>
/// <param name="Base">As in <see cref="CopyLine"/>.</param>
/// <param name="Names">To be judged. Each begins with 1 if the owner has changed it since its start, or else with 0.
/// </param>
/// <param name="Through">At the end: as in <see cref="CopyStamp"/>, like <paramref name="ChangedAt"/>.</param>
internal sealed record PeerQuestion(
    string Name,
    long Token,
    string Lineage,
    bool IsDone,
    string Primary,
    string Backup,
    bool IsOverwriting = false,
    bool SetsAside = false,
    string Directory = "",
    string Rules = "",
    string Versions = "",
    string User = "",
    bool IsDirectoryDone = false,
    bool IsNewList = false,
    bool HasLateWrites = false,
    PushStep Step = PushStep.WithBackup,
    long Base = 0,
    string[]? Names = null,
    long? Through = null,
    long? ChangedAt = null
)
{
    [JsonIgnore]
    public string Line => CopyLine.NameIn(Versions);

    /// <summary>The question whether the push may begin. A dry run names no directory.</summary>
    public static PeerQuestion Of(PushOrder order, CopyLineage lineage, CopyLine line) =>
        new(
            order.Place.Name.Name,
            order.Token.Value,
            lineage.ToString(),
            IsDone: false,
            order.Script?.Pair.Primary.Value ?? "",
            order.Script?.Pair.Backup.Value ?? "",
            order.IsOverwriting,
            SetsAside: true,
            order.Kind == PushKind.DryRun ? "" : order.Place.Directory,
            order.Place.Rules,
            line.Versions,
            order.Job.User,
            HasLateWrites: order.Kind == PushKind.Last,
            Step: PushStep.Begin,
            Base: line.Base
        );
}

/// <summary>What a <see cref="PeerQuestion"/> asks for before its push ends. The numbers are sent.</summary>
internal enum PushStep
{
    /// <summary>A node or a script of feature level 5 begins. Its rsync keeps all that it replaces, if the answer names
    /// a folder.</summary>
    WithBackup = 0,

    /// <summary>If the answer names a folder, the gate stays closed until <see cref="Kept"/>.</summary>
    Begin = 1,

    Judge = 2,

    Kept = 3,
}

/// <summary>The receiver's answer to a <see cref="PeerQuestion"/>.</summary>
/// <param name="WhyNot">The reason for a refusal, one sentence; empty: the push may begin, or its end was
/// recorded.</param>
/// <param name="Lock">Lock file that the receiving rsync has to hold.</param>
/// <param name="IsJudged">The receiver has decided whether files are set aside. False before feature level 5; the
/// asking node then decides, and chooses the folder.</param>
/// <param name="Aside">Folder that keeps what the push replaces; empty: nothing has to be kept, or was.</param>
/// <param name="Room">Bytes that fit into that folder; null: the push need not measure what it keeps.</param>
/// <param name="IsOneFilesystem">No file system is mounted below the directory, so the push must not delete on one that
/// is mounted later.</param>
/// <param name="ScanLock">Lock file for runs that change nothing; empty before feature level 6.</param>
/// <param name="IsEmpty">The receiver has no files.</param>
/// <param name="Fates">A digit of <see cref="FileFate"/> for each name of the question.</param>
internal sealed record PeerAnswer(
    string WhyNot,
    string Lock,
    bool IsJudged = false,
    string Aside = "",
    long? Room = null,
    bool IsOneFilesystem = false,
    string ScanLock = "",
    bool IsEmpty = false,
    string Fates = ""
)
{
    /// <summary>Each attempt has a folder of its own, so that none overwrites what another one has kept.</summary>
    public static string NewSubfolder() =>
        TimeProvider.System.GetUtcNow().ToString("yyyyMMdd'T'HHmmss'Z-'", CultureInfo.InvariantCulture)
        + LocalCopy.NewName();
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(PeerQuestion))]
[JsonSerializable(typeof(PeerAnswer))]
internal sealed partial class PushJson : JsonSerializerContext;
