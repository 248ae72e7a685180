using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>A reconciler on a simulated host that carries out every action at once. The host keeps a set of running
/// resources, with the values of their start.</summary>
internal sealed class PretendedNode : IReconcilerEffects
{
    public static readonly NodeId Self = new("a");

    /// <summary>More actions at one moment are an endless loop.</summary>
    private const int ActionsMax = 1000;

    private readonly Queue<ActionRequest> _asked = new();
    private Reconciler _reconciler;
    private long _incarnation = 1;
    private long _version = 10;
    private RunTable _table = RunTable.Empty;

    /// <param name="isRunning">All assigned resources already run.</param>
    public PretendedNode(string rows, bool isRunning = true)
    {
        _reconciler = new Reconciler(Self, new Incarnation(1), RunTable.Empty);
        State = Under(rows);
        State = State with
        {
            Slots = State
                .Definition!.Nodes[0]
                .HomeResources.Select(r => Given(r, new LogIndex(4)))
                .ToImmutableSortedDictionary(s => s.Id, s => s),
        };
        if (isRunning)
            Run();
    }

    public ClusterState State { get; set; }

    public TimeSpan Now { get; set; } = TimeSpan.FromHours(1);

    public bool HasLease { get; set; } = true;

    /// <summary>Running resources, each with the value of its start: <c>nginx</c>, <c>192.0.2.9/24</c>, a
    /// program.</summary>
    public SortedSet<string> Running { get; } = new(StringComparer.Ordinal);

    /// <summary>The daemon is shutting down.</summary>
    public bool IsClosing { get; set; }

    /// <summary>Exclusive file systems in the table of mounts.</summary>
    public ImmutableArray<ResourceId> Mounted { get; set; } = [];

    /// <summary>Starts and stops that were carried out, each with the value of the resource.</summary>
    public List<string> Done { get; } = [];

    public List<string> Notes { get; } = [];

    /// <summary>Actions that the reconciler has ended.</summary>
    public List<ActionRequest> Killed { get; } = [];

    /// <summary>Outcome of an action; null: it succeeds.</summary>
    public Func<ActionRequest, ActionOutcome?> Answer { get; set; } = _ => null;

    /// <summary>No script can be started on this host.</summary>
    public bool IsScriptMissing { get; set; }

    /// <summary>A failure is final: another try on this node cannot succeed.</summary>
    public bool IsFinal { get; set; }

    /// <summary>How the program of an application ends, if the kernel reports that.</summary>
    public bool? EndsByFault { get; set; }

    public bool HasCrashed { get; set; }

    /// <summary>Each stop says that a last push waits for the other resources that leave.</summary>
    public bool AwaitsLeaving { get; init; }

    /// <summary>A failure is that the resource does not answer.</summary>
    public bool IsUnanswered { get; set; }

    /// <summary>Broken: the node does not know what is in maintenance.</summary>
    public bool ForgetsMaintenance { get; init; }

    /// <summary>Several rows stand for one thing, whose second start changes nothing.</summary>
    public bool HasSharedThings { get; init; }

    /// <summary>The only resource that could not be stopped.</summary>
    public UnstoppedResource Unstopped => Assert.Single(_reconciler.Unstopped);

    public RunTable Table => _table;

    /// <summary>Resources whose start the reconciler has prepared.</summary>
    public List<string> Prepared { get; } = [];

    /// <summary>Number of times that the run table was written.</summary>
    public int TableWrites { get; private set; }

    public ImmutableArray<SlotReport> Reports => _reconciler.Reports;

    /// <summary>Services that run here without drcm, as the keep-alives report them.</summary>
    public ImmutableArray<ResourceId> Foreign => _reconciler.Foreign;

    public bool IsForeignOpen => _reconciler.IsForeignOpen;

    /// <summary>What other programs and hosts do to the addresses of this node.</summary>
    public ImmutableArray<AddressReport> Disturbed => _reconciler.Notices.Reports;

    /// <summary>Interfaces that do not exist.</summary>
    public ImmutableArray<string> MissingLinks { get; set; } = [];

    /// <summary>Number of actions that were requested and not carried out yet.</summary>
    public int Asked => _asked.Count;

    public void StoragePauses() => _reconciler.StoragePauses(Now);

    /// <summary>The log takes the resource away from this node; null: all resources.</summary>
    public void Revoke(ResourceId? resource = null) =>
        State = State with
        {
            Version = new LogIndex(++_version),
            Slots = State
                .Slots.Values.Select(s =>
                    resource is null || s.Id.Resource == resource ? s with { Phase = SlotPhase.Revoked } : s
                )
                .ToImmutableSortedDictionary(s => s.Id, s => s),
        };

    /// <summary>The log has the resource on another node.</summary>
    public void PutElsewhere(ResourceId resource, SlotPhase phase) => Put(resource, new NodeId("b"), phase);

    /// <summary>The log assigns the resource to this node.</summary>
    public void Assign(ResourceId resource) => Put(resource, Self, SlotPhase.Assigned);

    /// <summary>During maintenance, the log returns what this node had to release.</summary>
    public void GiveBack(ResourceId resource)
    {
        Assign(resource);
        var slot = State.Slots[new SlotId(resource, Self)];
        State = State with { Slots = State.Slots.SetItem(slot.Id, slot with { ReservedFor = Self }) };
    }

    private void Put(ResourceId resource, NodeId owner, SlotPhase phase)
    {
        var slot = State.Slots[new SlotId(resource, Self)];
        var token = new LogIndex(++_version);
        State = State with
        {
            Version = token,
            Slots = State.Slots.SetItem(slot.Id, slot with { Phase = phase, Owner = owner, Token = token }),
        };
    }

    /// <summary>The log counts this many failures against the node for each resource.</summary>
    public void CountFailures(int count) =>
        State = State with
        {
            Version = new LogIndex(++_version),
            Slots = State
                .Slots.Values.Select(s =>
                    s with
                    {
                        Failures = count == 0 ? s.Failures.Clear() : s.Failures.SetItem(Self, count),
                    }
                )
                .ToImmutableSortedDictionary(s => s.Id, s => s),
        };

    /// <summary>Applies other rows, as <c>drcm config apply</c> does.</summary>
    public void Apply(string rows)
    {
        var definition = Under(rows).Definition!;
        _version++;
        var listed = definition.Nodes[0].HomeResources;
        // Resources that an earlier change removed have left the log by now.
        var former = State.Slots.Values.Where(s => !s.IsRetired).ToArray();
        var slots = former
            .Select(s => s with { IsRetired = !listed.Contains(s.Id.Resource) })
            .Select(s => s.IsRetired ? s with { Phase = SlotPhase.Revoked } : s)
            .Concat(
                listed
                    .Where(r => !former.Any(s => s.Id.Resource == r))
                    .Select(r => Given(definition, r, new LogIndex(_version)))
            );
        State = State with
        {
            Definition = definition,
            ConfiguredAt = new LogIndex(_version),
            Version = new LogIndex(_version),
            Slots = slots.ToImmutableSortedDictionary(s => s.Id, s => s),
        };
    }

    /// <summary>Applies the rows with another nickname for one resource. The log gives its slot to the new
    /// name.</summary>
    public void Rename(ResourceId former, ResourceId present, string rows)
    {
        var slot = State.Slots[new SlotId(former, Self)];
        Apply(rows);
        var name = new SlotId(present, Self);
        State = State with { Slots = State.Slots.Remove(slot.Id).SetItem(name, slot with { Id = name }) };
    }

    public string? Help(ResourceId resource, StopHelp help) =>
        _reconciler.Help(Now, resource, help, "operator ann", this);

    /// <summary>Another program takes an address from its interface.</summary>
    public void Remove(ResourceId address, string thing)
    {
        Running.Remove(thing);
        _reconciler.LookAgain(Now, address);
    }

    /// <summary>Another program puts an address on an interface here.</summary>
    public void Add(ResourceId address, string thing)
    {
        Running.Add(thing);
        _reconciler.AddressAdded(Now, address, "somebody put it there");
    }

    /// <summary>systemd was asked for the names of units.</summary>
    public void SeeUnits(UnitNames units) => _reconciler.UnitsSeen(units);

    public MountTable NewMountTable() => new(isRead: true, _reconciler);

    /// <summary>The kernel reports that a process of the resource has ended.</summary>
    public void EndProcess(ResourceId resource) => _reconciler.ProcessEnded(Now, resource);

    /// <summary>The leader revokes all resources.</summary>
    public void Revoke() =>
        State = State with
        {
            Slots = State
                .Slots.Values.Select(s => s with { Phase = SlotPhase.Revoked })
                .ToImmutableSortedDictionary(s => s.Id, s => s),
        };

    /// <summary>Steps until the reconciler requests no more actions.</summary>
    public void Run()
    {
        var left = ActionsMax;
        do Step();
        while (Act() && left-- > 0);
        Assert.True(left > 0, $"the reconciler requests actions without end: {string.Join(", ", Notes.TakeLast(4))}");
    }

    public void Step() =>
        _reconciler.Step(
            new ReconcilerInput(
                Now,
                ForgetsMaintenance
                    ? State with
                    {
                        InMaintenance = false,
                        Maintained = State.Maintained.Clear(),
                    }
                    : State,
                HasLease ? Now + TimeSpan.FromSeconds(1) : null,
                HasLease,
                IsClosing
            )
            {
                Mounted = Mounted,
                MissingLinks = MissingLinks,
            },
            this
        );

    /// <summary>Carries out the oldest action that was requested. Returns false if there is none.</summary>
    public bool Act()
    {
        if (!_asked.TryDequeue(out var asked))
            return false;
        var outcome = IsScriptMissing ? ActionOutcome.Failed : Answer(asked) ?? ActionOutcome.Succeeded;
        var thing = Thing(asked.Resource);
        if (
            asked.Kind is ActionKind.Look or ActionKind.Monitor
            && !Running.Contains(thing)
            && outcome != ActionOutcome.Removed
        )
            outcome = ActionOutcome.Failed;
        var isAdopted =
            asked is { Kind: ActionKind.Start, IsFirstTry: true, Resource: FilesystemDefinition }
            && Running.Contains(thing);
        if (asked.Kind is ActionKind.Start or ActionKind.Stop)
            Done.Add(
                $"{(isAdopted ? "adopt" : asked.Kind.ToString().ToLowerInvariant())} "
                    + $"{thing}{(outcome == ActionOutcome.Succeeded ? "" : " fails")}"
            );
        if (asked.Kind == ActionKind.Start && outcome == ActionOutcome.Succeeded && !isAdopted)
            Assert.True(Running.Add(thing) || HasSharedThings, $"{thing} is started twice");
        if (asked.Kind == ActionKind.Stop && outcome == ActionOutcome.Succeeded)
            Running.Remove(thing);
        var result = new ActionResult(asked.Id, outcome, outcome == ActionOutcome.Succeeded ? "" : "as told")
        {
            HasBegun = !IsScriptMissing,
            IsFinal = IsFinal || IsScriptMissing,
            IsFault = EndsByFault,
            HasCrashed = HasCrashed,
            IsUnanswered = IsUnanswered,
            Awaited = AwaitsLeaving ? asked.Leaving.Remove(asked.Resource.Id) : [],
        };
        _reconciler.Finish(Now, result, this);
        return true;
    }

    /// <summary>Kills the daemon with SIGKILL. The next daemon finds the run table, and reads the log.</summary>
    public void RestartDaemon()
    {
        _asked.Clear();
        _reconciler = new Reconciler(Self, new Incarnation(++_incarnation), _table);
        State = State with
        {
            Nodes = State.Nodes.SetItem(Self, State.Nodes[Self] with { Incarnation = new Incarnation(_incarnation) }),
        };
    }

    /// <summary>A new daemon reads a configuration of the old log, then the present one.</summary>
    /// <param name="hasOldFile">Its own cm.cfg is the former one.</param>
    /// <param name="wait">The time that passes in between.</param>
    public void RestartDaemonAndRead(string formerRows, bool hasOldFile = false, TimeSpan wait = default)
    {
        var (present, former) = (State, Under(formerRows).Definition);
        var own = hasOldFile ? former : present.Definition;
        _reconciler = new Reconciler(Self, new Incarnation(++_incarnation), _table, own);
        State = present with { Definition = former, ConfiguredAt = new LogIndex(1) };
        Run();
        Now += wait;
        Run();
        var introduced = present.Nodes[Self] with { Incarnation = new Incarnation(_incarnation) };
        State = present with { Version = new LogIndex(++_version), Nodes = present.Nodes.SetItem(Self, introduced) };
        Run();
    }

    void IReconcilerEffects.Prepare(ResourceDefinition resource) => Prepared.Add(Thing(resource));

    void IReconcilerEffects.Run(ActionRequest request) => _asked.Enqueue(request);

    // Every action on this host ends at once, so this changes no result.
    void IReconcilerEffects.Kill(long actionId) => Killed.AddRange(_asked.Where(a => a.Id == actionId));

    void IReconcilerEffects.SaveRunTable(RunTable table)
    {
        _table = table;
        TableWrites++;
    }

    void IReconcilerEffects.Note(string text) => Notes.Add(text);

    private static string Thing(ResourceDefinition resource) =>
        resource switch
        {
            IpAddressDefinition ip => $"{ip.Address}/{ip.Netmask}",
            CrontabDefinition cron => cron.TemplateFile,
            ServiceDefinition service => service.ServiceName,
            ApplicationDefinition application => application.StartProgram,
            FilesystemDefinition filesystem => filesystem.Target,
            _ => resource.Summary,
        };

    /// <summary>The state of a cluster with one node, which is the home of every row.</summary>
    private static ClusterState Under(string rows)
    {
        var names = new SortedDictionary<string, List<string>>(StringComparer.Ordinal);
        var section = "";
        foreach (var line in rows.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            if (line.StartsWith('['))
                section = line;
            else if (section != "[CM_OPTIONS]")
                (names.TryGetValue(section, out var list) ? list : names[section] = []).Add(line.Split(',')[0]);
        }
        var lists = names.Select(n => $"{ListKey(n.Key)} = {string.Join(", ", n.Value)}");
        var read = CmConfigReader.Read(
            $"[CM_SERVER]\n{rows}\n[CM_NODE]\nnodename = a\nhostname = a\nkeep_alive_ip = 192.0.2.1\n"
                + $"{string.Join('\n', lists)}\n"
        );
        Assert.True(read.Definition is not null, string.Join('\n', read.Diagnostics.Select(d => d.Render("cm.cfg"))));
        return ClusterState.Empty with
        {
            Version = new LogIndex(5),
            Definition = read.Definition,
            ConfiguredAt = new LogIndex(1),
            Nodes = ImmutableSortedDictionary<NodeId, NodeState>.Empty.Add(
                Self,
                new NodeState
                {
                    Id = Self,
                    Status = NodeStatus.Up,
                    Incarnation = new Incarnation(1),
                }
            ),
        };
    }

    private SlotState Given(ResourceId resource, LogIndex token) => Given(State.Definition!, resource, token);

    private static SlotState Given(ClusterDefinition definition, ResourceId resource, LogIndex token) =>
        new()
        {
            Id = new SlotId(resource, Self),
            Phase = SlotPhase.Assigned,
            Owner = Self,
            Token = token,
            HeldIdentity = Topology.Of(definition).Slots[new SlotId(resource, Self)].Identity,
        };

    private static string ListKey(string section) =>
        KindLayout.All.FirstOrDefault(k => $"[{k.Section}]" == section)?.HomeKey ?? "node_groups";
}
