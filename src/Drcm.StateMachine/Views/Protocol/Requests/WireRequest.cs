using System.Text.Json.Serialization;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Views.Status;

namespace Drcm.StateMachine.Views.Protocol.Requests;

/// <summary>The JSON object of a request on a socket. All commands share its fields, and
/// <see cref="RequestCodec"/> has their meaning for each command. Older releases depend on every name.</summary>
public sealed record WireRequest(
    int Protocol,
    string Command,
    long After = 0,
    bool Follow = false,
    int? Last = null,
    DateTimeOffset? Since = null,
    string? Node = null,
    string? Resource = null,
    string? File = null,
    string? Reason = null,
    string? Name = null,
    DateTimeOffset? At = null,
    DateTimeOffset? Until = null,
    string? Type = null,
    ImmutableArray<string>? Words = null,
    SyncRequest? Sync = null,
    PushedReport? Push = null,
    DiskOrder? Disk = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool AcceptsGap = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] DataReport? Data = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool AcceptsLoss = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool IsForced = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool HandsOverVotes = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool AwaitsMoves = false
);
