using System.Text.Json.Serialization;
using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.Views.Status;

/// <summary>A request to a node about replicated directories.</summary>
/// <param name="Name">sync_run: the row. sync_begin, sync_end: the list of the scripts, as in
/// <c>NAME_sync_list.sh</c>.</param>
/// <param name="DryRun">sync_run: only report what would be done.</param>
/// <param name="Overwrite">sync_run, sync_begin, sync_end: overwrite changes that only the other node has.</param>
/// <param name="Primary">sync_begin, sync_end: nodename, hostname or address of the primary node.</param>
/// <param name="Backup">sync_begin, sync_end: the same for the backup node.</param>
/// <param name="Token">sync_end: from the answer to sync_begin.</param>
/// <param name="SetsAside">sync_begin: the script asks again for each directory, and keeps what it replaces.</param>
/// <param name="Directory">sync_begin, sync_end: the directory of the list whose push begins or ends.</param>
/// <param name="User">sync_begin with a directory: account on the other node.</param>
/// <param name="NewList">sync_begin with a directory: scripts before feature level 5 did not read its list.</param>
/// <param name="Rules">With a directory: a word that changes when a push would replace other files.
/// sync_begin without a directory: a word that changes with each edit of the list.</param>
/// <param name="IsShared">sync_begin: the list has directories that either node pushes while it is active.</param>
/// <param name="HasFailed">sync_end: the list was not pushed completely.</param>
/// <param name="Rsync">For sync_push.</param>
/// <param name="Restore">For aside_restore.</param>
public sealed record SyncRequest(
    string Name = "",
    bool DryRun = false,
    bool Overwrite = false,
    string Primary = "",
    string Backup = "",
    long Token = 0,
    bool SetsAside = false,
    string Directory = "",
    string User = "",
    bool NewList = false,
    string Rules = "",
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool IsShared = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool HasFailed = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] ScriptRsync? Rsync = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] AsideRestore? Restore = null
);

/// <summary>How a script wants one directory pushed.</summary>
/// <param name="To">The address of the other node.</param>
/// <param name="Ssh">The command that reaches it.</param>
/// <param name="Command">The command that runs rsync.</param>
/// <param name="Environment">The script's variables, as <c>NAME=value</c>.</param>
public sealed record ScriptRsync(
    string To,
    string Ssh,
    string Command,
    ImmutableArray<string> Options,
    ImmutableArray<string> Environment
);

/// <summary>Which files that a node has set aside go back to the owner.</summary>
/// <param name="All">Also those that are not known to be lost.</param>
/// <param name="Replace">Files of the owner with the same names are set aside.</param>
public sealed record AsideRestore(string Node, string Path, bool All, bool Replace);

/// <summary>How the push of a script's directory has ended.</summary>
/// <param name="ExitCode">That of rsync; null: the push has failed for another reason.</param>
/// <param name="Output">What rsync has printed, or that reason.</param>
/// <param name="Aside">The folder on the other node with the files that the push has replaced; empty: none.</param>
/// <param name="IsEmpty">The directory is empty, and was not pushed.</param>
public sealed record ScriptPushed(int? ExitCode, string Output, string Aside = "", bool IsEmpty = false);

/// <summary>Result of one push, as the owner reports it to the leader.</summary>
public sealed record PushedReport(
    string Name,
    string Slot,
    long Token,
    string From,
    string To,
    bool IsComplete,
    string Detail,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool IsLast = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] PushSource Source = PushSource.Usable
);

/// <summary>One replicated directory and one node that it is pushed to, as the answering node knows them.</summary>
/// <param name="Follows">The resource whose owner pushes the directory: <c>kind:nickname</c>.</param>
/// <param name="Mode"><c>mirror</c> or <c>copy</c>.</param>
/// <param name="Owner">Null if there is none; see <paramref name="Detail"/>.</param>
/// <param name="Token">Token of the pushing owner; 0: no node pushes.</param>
/// <param name="To">The node that receives the directory; null if the answering node does not push it.</param>
/// <param name="Result"><c>complete</c>, <c>refused</c>, <c>failed</c> or <c>ended</c>; <c>never</c> if there was no
/// push since the daemon's start; <c>idle</c> if another node has to push.</param>
/// <param name="Detail">How much was pushed, why nothing was, or which node pushes.</param>
/// <param name="At">When that push ended.</param>
/// <param name="CompleteAgoMs">Milliseconds since the newest complete push.</param>
/// <param name="Copy">Newest token whose changes the answering node's own copy contains; 0 if there is none.</param>
public sealed record SyncLine(
    string Name,
    string Follows,
    string Directory,
    string Mode,
    string? Owner,
    long Token,
    string? To,
    string Result,
    string Detail,
    DateTimeOffset? At,
    double? CompleteAgoMs,
    long Copy
);

/// <summary>What the log knows about one node's copy of a replicated directory.</summary>
/// <param name="Name">The row of <c>[CM_REPLICATION]</c>, or <c>list NAME</c>.</param>
/// <param name="Slot">The slot whose owner pushes it.</param>
/// <param name="Writer">The node that has run that slot last.</param>
/// <param name="IsBehind">True if the copy has missed pushes, or was never complete.</param>
/// <param name="BehindSince">Since when it misses them; null: it does not, or was never complete.</param>
/// <param name="HoldsFailback">True if nothing fails back to this node, because last pushes keep failing.</param>
/// <param name="AwaitsWriter">True if the node was off, and waits for the one that has run the slot last.</param>
/// <param name="IsHeld">True if it has changes that the writer lacks, so that no push touches it.</param>
/// <param name="Through">It has all writes up to this time; null: not known. For the writer: the copy on which it has
/// started after a takeover.</param>
/// <param name="WasInterrupted">For the writer: that takeover has interrupted a push.</param>
/// <param name="LacksChangesOf">For the writer: the former owner, until it has set its last changes aside.</param>
/// <param name="HasMissedHandover">The newest last push to it has failed.</param>
/// <param name="WhyNotPushed">For the writer of a list: why no node may push it, although its slot runs.</param>
public sealed record DirectoryCopyLine(
    string Name,
    string Slot,
    string Node,
    string Writer,
    bool IsBehind,
    DateTimeOffset? BehindSince,
    bool HoldsFailback,
    bool AwaitsWriter,
    bool IsHeld,
    DateTimeOffset? Through = null,
    bool WasInterrupted = false,
    string? LacksChangesOf = null,
    bool HasMissedHandover = false,
    string? WhyNotPushed = null
);

/// <summary>The answer to a script that asks whether it may push.</summary>
/// <param name="Side">Role of the answering node: <c>primary</c> or <c>backup</c>.</param>
/// <param name="Active">The node that runs the service now: <c>primary</c>, <c>backup</c> or <c>none</c>.</param>
/// <param name="MayPush">True if the answering node may push to the other node.</param>
/// <param name="WhyNot">Why the node may not push, in one sentence.</param>
/// <param name="PeerLock">File that the receiving rsync has to lock with flock(1), on the other node.</param>
/// <param name="OwnLock">File that the pushing rsync has to lock, on this node.</param>
/// <param name="Aside">Folder on the other node that keeps what the push of a directory replaces; empty: none.</param>
/// <param name="AsideRoom">Bytes that fit into that folder; null: files are only renamed.</param>
/// <param name="IsOneFilesystem">The push must delete nothing below a mount point of the other node.</param>
public sealed record SyncGrant(
    string Side,
    string Active,
    bool MayPush,
    string WhyNot,
    long Token,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] string PeerLock = "",
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] string OwnLock = "",
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] string Aside = "",
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] long? AsideRoom = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool IsOneFilesystem = false
);
