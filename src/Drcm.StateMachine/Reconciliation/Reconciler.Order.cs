using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Reconciliation;

/// <content>The order of resources that start after others and stop before them: users of file systems, and members of
/// groups. No timeout overrides that order. The special rules for file systems are at the end.</content>
public partial class Reconciler
{
    /// <summary>For each resource, those that start after it, or once did.</summary>
    private readonly Dictionary<ResourceId, HashSet<ResourceId>> _followers = [];

    private void Relate(LocalResource resource, Topology topology)
    {
        resource.Relate(topology);
        foreach (var first in resource.Uses.Concat(resource.Before))
        {
            if (!_followers.TryGetValue(first, out var followers))
                _followers[first] = followers = [];
            followers.Add(resource.Id);
        }
    }

    /// <summary>Whether all resources that this one starts after run here and will stay. A faulty crontab delays no
    /// other resource.</summary>
    private protected virtual bool HasAllBefore(LocalResource resource, Dictionary<ResourceId, SlotState> wanted) =>
        FirstMissing(resource, wanted) is null;

    private ResourceId? FirstMissing(LocalResource resource, Dictionary<ResourceId, SlotState> wanted)
    {
        foreach (var used in resource.Uses)
        {
            if (!IsSettled(used, wanted) || _resources[used].IsUnseen)
                return used;
        }
        foreach (var member in resource.Before)
        {
            var isFaultyCrontab =
                member.Kind == ResourceKind.Cron
                && _resources.TryGetValue(member, out var crontab)
                && crontab.FailuresInRow > 0;
            if (!isFaultyCrontab && !IsSettled(member, wanted) && !StartsBeside(resource, member))
                return member;
        }
        return null;
    }

    /// <summary>Whether the resource is an address that may start while its database is being promoted. Clients then
    /// wait only for the slower of the two.</summary>
    private bool StartsBeside(LocalResource resource, ResourceId member) =>
        resource.Id.Kind == ResourceKind.Ip
        && _resources.GetValueOrDefault(member)
            is { IsPromoted: true, Action.Kind: ActionKind.Start, FailuresInRow: 0 };

    private bool IsPromoted(ResourceId id, ClusterState state) =>
        id.Kind.IsDatabase()
        && state.Databases.GetValueOrDefault(id.Nickname) is { AwaitsPrimary: false } database
        && database.Last.Node == _self;

    /// <summary>The resource that keeps this one from starting. If that one waits as well, it is the one at the
    /// beginning of the chain. Null: this one waits for none.</summary>
    private ResourceId? Awaited(LocalResource resource, Dictionary<ResourceId, SlotState> wanted)
    {
        ResourceId? awaited = null;
        var next = resource;
        for (var i = 0; i < _resources.Count && FirstMissing(next, wanted) is { } missing; i++)
        {
            awaited = missing;
            if (!wanted.ContainsKey(missing) || !_resources.TryGetValue(missing, out next!))
                break;
        }
        return awaited;
    }

    /// <summary>Prepares the resource's start, once for each token. Except for an address, that waits until its file
    /// systems are mounted, because a program may read its user's files from them before it starts.</summary>
    private void PrepareOnce(LocalResource resource, Dictionary<ResourceId, SlotState> wanted)
    {
        var token = wanted[resource.Id].Token;
        if (resource.PreparedFor == token)
            return;
        if (
            resource.Id.Kind != ResourceKind.Ip
            && !resource
                .Uses.Concat(resource.Before)
                .All(r => r.Kind != ResourceKind.Filesystem || IsSettled(r, wanted))
        )
            return;
        resource.PreparedFor = token;
        _next.Add(resource.Row);
    }

    /// <summary>A resource that this one starts after is gone or has to go. So this one stops first, even if the log
    /// has not revoked its slot yet.</summary>
    private bool LosesWhatItNeeds(LocalResource resource, Dictionary<ResourceId, SlotState> wanted)
    {
        foreach (var id in resource.Uses.AsSpan())
        {
            if (_resources.TryGetValue(id, out var used) && IsBoundTo(resource, used) && IsLost(used, wanted))
                return true;
        }
        foreach (var id in resource.Before.AsSpan())
        {
            if (_resources.TryGetValue(id, out var member) && IsLost(member, wanted))
                return true;
        }
        return false;
    }

    /// <summary>Whether a needed resource is lost, so that its users restart. An address or crontab that is repaired,
    /// or taken again under a new lease, restarts nothing. Only a new or changed one does, and one that this node gives
    /// up, which waits for its users.
    /// </summary>
    private bool IsLost(LocalResource needed, Dictionary<ResourceId, SlotState> wanted) =>
        needed.Id.Kind.IsAlwaysExclusive()
            ? needed.IsOutdated
                || (
                    wanted.ContainsKey(needed.Id)
                        ? needed.Token == LogIndex.None
                        : needed is { Started: not null, Phase: LocalPhase.Starting or LocalPhase.Running }
                )
            : !IsSettled(needed.Id, wanted);

    /// <summary>Whether the resource needs an exclusive one that is here, and that can be released only after this one
    /// has stopped. Addresses and crontabs never wait.</summary>
    private bool NeedsExclusive(LocalResource resource) =>
        resource
            .Uses.Concat(resource.Before)
            .Any(n =>
                !n.Kind.IsAlwaysExclusive()
                && _resources.TryGetValue(n, out var needed)
                && needed is { Started: not null, Here.IsExclusive: true }
            );

    /// <summary>Whether another resource may still be here that has to stop before this one.</summary>
    private bool IsNeeded(LocalResource resource) =>
        _followers.TryGetValue(resource.Id, out var followers)
        && followers.Any(id =>
            _resources.GetValueOrDefault(id) is { Started: not null } r
            && !Outlasts(r, resource)
            && (r.Before.Contains(resource.Id) || (r.Uses.Contains(resource.Id) && IsBoundTo(r, resource)))
        );

    /// <summary>Whether an address stops after an earlier member of its group. The address of a database stops after
    /// its server, and so after the members between the two. Otherwise clients would not learn that their sessions have
    /// ended, and the server would wait for those that read its WAL.</summary>
    private bool Outlasts(LocalResource address, LocalResource member) =>
        address.Id.Kind == ResourceKind.Ip
        && member.Id.Kind != ResourceKind.Ip
        && address.Before.Contains(member.Id)
        && (member.EndsServer || member.Before.Any(id => _resources.GetValueOrDefault(id)?.EndsServer == true));

    /// <summary>Whether an address waits for its database server to stop. It does not wait after a failed stop, which
    /// may keep the server running for long.</summary>
    private bool AwaitsServer(LocalResource address) =>
        address
            .Before.Select(_resources.GetValueOrDefault)
            .OfType<LocalResource>()
            .Where(member => member.Started is not null && Outlasts(address, member))
            .ToArray()
            is [_, ..] awaited
        && awaited.All(member => member.StopFailures == 0);

    /// <summary>The longest stop timeout among those users of a resource that this node gives up.</summary>
    private readonly Dictionary<ResourceId, TimeSpan> _longestStops = [];

    /// <summary>Keeps the users of a file system running until those with a longer stop timeout have stopped. A file
    /// system that moves has to wait for its slowest user anyway, and its users can start elsewhere only after
    /// it.</summary>
    private void LetQuickUsersGoOn(TimeSpan now)
    {
        _longestStops.Clear();
        foreach (var user in _unwanted)
        {
            // A user that has to wait for others itself, or whose stop has failed, delays nothing here.
            if (
                user.Uses.IsEmpty
                || user.IsGrouped
                || user.Phase is LocalPhase.Absent or LocalPhase.Unknown
                || IsNeeded(user)
            )
                continue;
            foreach (var used in user.Uses)
            {
                if (user.Here.StopTimeout.Time > _longestStops.GetValueOrDefault(used))
                    _longestStops[used] = user.Here.StopTimeout.Time;
            }
        }
        foreach (var user in _unwanted)
        {
            if (user.Uses.IsEmpty)
                continue;
            var goesOn =
                !user.IsGrouped
                && user.Uses.Any(u =>
                    IsLeaving(user, u) && _longestStops.GetValueOrDefault(u) > user.Here.StopTimeout.Time
                );
            // Its stop begins now, so the order of the kinds counts from now.
            if (user.GoesOn && !goesOn)
                user.UnwantedSince = now;
            user.GoesOn = goesOn;
        }
    }

    /// <summary>Whether this node stops a resource that another one uses, and the user has to stop first.</summary>
    private bool IsLeaving(LocalResource user, ResourceId used) =>
        _resources.TryGetValue(used, out var resource)
        && resource.UnwantedSince is not null
        && IsBoundTo(user, resource);

    /// <summary>Whether a resource has to wait for one that it uses. It does not wait for a file system that is neither
    /// exclusive nor in its group, so a dead NFS server delays nothing.</summary>
    private static bool IsBoundTo(LocalResource resource, LocalResource used) =>
        used.Id.Kind != ResourceKind.Filesystem || used.Here.IsExclusive || resource.Before.Contains(used.Id);

    /// <summary>Whether the resource runs here and will stay. One that still has to stop because a lease ended is not
    /// settled: a resource that starts after it would delay that stop indefinitely.</summary>
    private bool IsSettled(ResourceId id, Dictionary<ResourceId, SlotState> wanted) =>
        _resources.TryGetValue(id, out var resource)
        && resource is { Phase: LocalPhase.Running, IsOutdated: false, IsToRelease: false }
        && wanted.ContainsKey(id);

    /// <summary>How long a node that returns keeps a file system mounted while the other node still has to stop it.
    /// After that time, it is unmounted.</summary>
    private static readonly TimeSpan ReturnMax = TimeSpan.FromMinutes(1);

    /// <summary>drcm has the resource on this node, or may have it.</summary>
    public bool Has(ResourceId id) =>
        _adopted.ContainsKey(id) || (_resources.TryGetValue(id, out var resource) && resource.MayBeHere);

    /// <summary>Somebody else still has the file system mounted here.</summary>
    private static bool IsOccupied(SlotState slot, ReconcilerInput input) =>
        slot.IsOccupied && !input.Mounted.IsDefault && input.Mounted.Contains(slot.Id.Resource);

    /// <summary>Handles a file system that is mounted without a record by drcm. Unless the log has assigned it to this
    /// node, somebody else has mounted it, so it is left alone and reported. True while that cannot be decided
    /// yet.</summary>
    /// <param name="isBarred">The log is still being read.</param>
    private bool IsLeftAlone(LocalResource resource, ReconcilerInput input, bool isBarred)
    {
        if (!resource.IsFound || resource.Id.Kind != ResourceKind.Filesystem)
            return false;
        if (isBarred)
        {
            // While it counts as mounted, this node cannot join a newer generation, and so stays barred.
            if (input.Now < resource.NextAsk)
                WakeAt(resource.NextAsk);
            else
                Begin(resource, ActionKind.Look, resource.Slot, LogIndex.None, "is it still mounted?");
            return true;
        }
        resource.IsFound = false;
        // A leader of an earlier release does not read the report, and would have it mounted elsewhere.
        if (
            input.State.Level >= FeatureLevel.Second
            && !input.State.Slots.Values.Any(s => s.Id.Resource == resource.Id && s.Owner == _self && !s.IsOccupied)
        )
            resource.BeGone();
        return false;
    }

    /// <summary>An address that uses a file system. Other addresses start before file systems and stop after them; with
    /// this one, both would wait for each other.</summary>
    private static bool IsAddressOnDisk(LocalResource resource) =>
        resource.Id.Kind == ResourceKind.Ip && !resource.Uses.IsEmpty;

    /// <summary>The file system stays mounted, because it fails back at once: another node took it over while this one,
    /// its home, was away, and it was mounted here all the time. If it were unmounted and mounted again, a tmpfs would
    /// be empty.</summary>
    private bool ComesBack(LocalResource resource, ReconcilerInput input)
    {
        if (
            resource
            is not {
                Phase: LocalPhase.Running,
                IsOutdated: false,
                IsGrouped: false,
                Here: FilesystemDefinition { IsExclusive: false, Failback.Kind: FailbackKind.Auto },
                UnwantedSince: { } since
            }
        )
            return false;
        if (
            input.IsClosing
            || input.Now - since >= ReturnMax
            || input.State.Nodes.GetValueOrDefault(_self) is not { Standby: StandbyKind.None }
        )
            return false;
        if (
            input.State.Slots.GetValueOrDefault(new SlotId(resource.Id, _self))
                is not { IsRetired: false, MoveTarget: null } slot
            || slot.Owner == _self
        )
            return false;
        WakeAt(since + ReturnMax);
        return true;
    }
}
