using System.Text.Json.Serialization;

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
/// <param name="Versions">What the source descends from; the last one is its present version.</param>
/// <param name="User">Account of the receiving rsync.</param>
/// <param name="IsDirectoryDone">The push of the directory is complete. A list may have further ones.</param>
/// <param name="IsNewList">The directory is from a list that scripts before feature level 5 did not read. So an earlier
/// complete push does not show that its files can be replaced safely.</param>
/// <param name="HasLateWrites">The push may carry writes from after the stop of the resource, which its version lacks.
/// The receiver records that it may have more than this version.</param>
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
    bool HasLateWrites = false
);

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
internal sealed record PeerAnswer(
    string WhyNot,
    string Lock,
    bool IsJudged = false,
    string Aside = "",
    long? Room = null,
    bool IsOneFilesystem = false
);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(PeerQuestion))]
[JsonSerializable(typeof(PeerAnswer))]
internal sealed partial class PushJson : JsonSerializerContext;
