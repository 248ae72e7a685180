using System.Runtime.CompilerServices;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Simulation.Cluster.Hosts;

/// <summary>A host without its daemon: addresses, crontabs and processes of resources, and the scripts that work on
/// them. Scripts continue when the daemon ends.</summary>
internal sealed class WorldMachine(World world, WorldHost host)
{
    /// <summary>The results of <see cref="ThingOf"/>. Each step needs them, and an identity parses its address or path.
    /// </summary>
    private static readonly ConditionalWeakTable<ResourceDefinition, string> Things = [];

    private readonly List<WorldScript> _scripts = [];
    private readonly List<Affliction> _troubles = [];
    private readonly SortedSet<ResourceId> _vanished = [];
    private readonly Dictionary<ResourceId, TimeSpan> _leftoverStoppedAt = [];

    /// <summary>What runs on this host, by its identity (<see cref="ThingOf"/>), with the row that started it. The
    /// nickname may belong to another resource now.</summary>
    private readonly SortedList<string, ResourceDefinition> _present = new(StringComparer.Ordinal);

    /// <param name="Works">The action reports a failure, but does its work.</param>
    private sealed record Affliction(ResourceId Resource, ActionKind Kind, TimeSpan Until, bool Works);

    public IReadOnlyDictionary<string, ResourceDefinition> Present => _present;

    /// <summary>Until this time, starts may take up to 4 s.</summary>
    public TimeSpan SlowUntil { get; set; }

    /// <summary>Additional time of each stop, for stories.</summary>
    public TimeSpan StopTime { get; set; }

    /// <summary>Results of scripts, for stories; null: scripts succeed, except for injected failures.</summary>
    public Func<ActionRequest, ActionOutcome>? Answers { get; set; }

    /// <summary>A script is running that does not end with the daemon.</summary>
    public bool IsAtWork => _scripts.Exists(s => !s.IsInProcess);

    public static string ThingOf(ResourceDefinition row) =>
        Things.GetValue(row, static row =>
            row is ApplicationDefinition application
                ? $"application:{row.Id.Nickname} {application.StartProgram}"
                : row.Identity
        );

    /// <summary>True: the resource has ended by itself, and the daemon may not know that yet.</summary>
    public bool HasVanished(ResourceId resource) => _vanished.Contains(resource);

    public bool IsReleasing(ResourceId resource) =>
        _scripts.Exists(s => s.Request.Resource.Id == resource && s.Request.Kind == ActionKind.Stop);

    /// <summary>A copy that the host does not own runs, or the leader may not have heard of its stop yet.</summary>
    public bool HasLeftover(ResourceId resource) =>
        !Owns(resource)
        && (
            IsReleasing(resource)
            || _present.Values.Any(r => r.Id == resource)
            || (_leftoverStoppedAt.TryGetValue(resource, out var at) && world.Now - at < world.InForce.Timing.DeadAfter)
        );

    public void Trouble(ResourceId resource, ActionKind kind, TimeSpan duration) =>
        _troubles.Add(new Affliction(resource, kind, world.Now + duration, Works: world.Percent() < 30));

    public void Heal()
    {
        _troubles.Clear();
        SlowUntil = TimeSpan.Zero;
    }

    /// <summary>Removes everything that does not survive a loss of power. Crontabs are files, so they stay.</summary>
    public void LosePower()
    {
        _scripts.Clear();
        foreach (var thing in _present.Where(p => p.Value is not CrontabDefinition).Select(p => p.Key).ToArray())
            _present.Remove(thing);
    }

    public void SweepCrontabs()
    {
        foreach (var thing in _present.Where(p => p.Value is CrontabDefinition).Select(p => p.Key).ToArray())
            _present.Remove(thing);
    }

    /// <summary>The DataReel Cluster Manager starts a resource, which takes no time here.</summary>
    /// <returns>False: the resource runs here already.</returns>
    public bool Put(ResourceDefinition row) => _present.TryAdd(ThingOf(row), row);

    public void Clear() => _present.Clear();

    /// <summary>A program that is monitored ends by itself.</summary>
    public void EndProgram(int which)
    {
        var programs = _present
            .Where(p => p.Value is ServiceDefinition or ApplicationDefinition { EnsureScript.Length: > 0 })
            .Select(p => p.Key)
            .ToArray();
        if (programs.Length == 0 || !_present.Remove(programs[which % programs.Length], out var row))
            return;
        _vanished.Add(row.Id);
        world.Say($"{host.Id} {programs[which % programs.Length]} has ended");
    }

    /// <summary>The daemon's process has ended, and with it the actions inside that process.</summary>
    public void EndInProcess() => _scripts.RemoveAll(s => s.IsInProcess);

    public void Begin(ActionRequest request, long life)
    {
        var trouble = TroubleOf(request.Resource.Id, request.Kind);
        var most =
            request.Kind == ActionKind.Stop ? 40
            : world.Now < SlowUntil && request.Kind == ActionKind.Start ? 4000
            : 120;
        var ends = 5 + world.Random.Below(most);
        var more = request.Kind == ActionKind.Stop ? StopTime : TimeSpan.Zero;
        _scripts.Add(
            new WorldScript(request, life)
            {
                After = EndUnfinished(request),
                EndsIn = more + TimeSpan.FromMilliseconds(ends),
                EffectIn = more + TimeSpan.FromMilliseconds(world.Random.Below(ends + 1)),
                Outcome = Answers?.Invoke(request)
                    ?? (
                        trouble is null ? ActionOutcome.Succeeded
                        : world.Percent() < 50 ? ActionOutcome.Failed
                        : ActionOutcome.TimedOut
                    ),
                Works = trouble is { Works: true },
            }
        );
    }

    /// <summary>Sends SIGKILL to the process group of an action. What the action has already done stays done.</summary>
    public void Kill(long actionId, long life)
    {
        var place = _scripts.FindIndex(s => s.Request.Id == actionId && s.Life == life);
        if (place >= 0)
            Kill(place);
    }

    public void EndAcquirers(ResourceId resource)
    {
        for (var i = _scripts.Count - 1; i >= 0; i--)
        {
            var script = _scripts[i];
            if (
                script.Request.Resource.Id == resource
                && !script.IsInProcess
                && script.Request.Kind is ActionKind.Start or ActionKind.Monitor
            )
                Kill(i);
        }
    }

    public void Advance()
    {
        for (var i = 0; i < _scripts.Count; )
        {
            var script = _scripts[i];
            if (
                (script.After is { } former && _scripts.Contains(former))
                || world.Drbd?.Holds(host.Id, script) == true
                || world.Directory?.Holds(host.Id, script) == true
            )
            {
                i++;
                continue;
            }
            if (script.IsInProcess && host.IsPaused)
            {
                // The script was frozen between its last check and its effect, so the effect comes first when it wakes.
                script.EffectIn = TimeSpan.Zero;
                i++;
                continue;
            }
            // A monitor checks first, and then starts a program that does not run.
            if (script is { Request.Kind: ActionKind.Monitor, IsToStart: null })
                script.IsToStart =
                    IsProgram(script.Request.Resource) && !_present.ContainsKey(ThingOf(script.Request.Resource));
            script.EffectIn -= World.Step;
            script.EndsIn -= World.Step;
            if (script.EffectIn <= TimeSpan.Zero)
                TakeEffect(script);
            if (script.EndsIn > TimeSpan.Zero)
            {
                i++;
                continue;
            }
            _scripts.RemoveAt(i);
            End(script);
        }
    }

    /// <summary>Handles the unfinished scripts of an earlier daemon as the real daemon does: a stop may end, and so may
    /// a monitor before another monitor. All others are killed.</summary>
    /// <returns>The script that the next action waits for; null: there is none.</returns>
    private WorldScript? EndUnfinished(ActionRequest next)
    {
        if (next.Kind == ActionKind.Look || !world.Rules.EndsUnfinished)
            return null;
        WorldScript? awaited = null;
        for (var i = _scripts.Count - 1; i >= 0; i--)
        {
            var script = _scripts[i];
            if (
                script.Request.Resource.Id != next.Resource.Id
                || script.IsInProcess
                || script.Request.Kind == ActionKind.Look
            )
                continue;
            if (
                script.Request.Kind == ActionKind.Stop
                || (script.Request.Kind == ActionKind.Monitor && next.Kind == ActionKind.Monitor)
            )
                awaited = script;
            else
                Kill(i);
        }
        return awaited;
    }

    private Affliction? TroubleOf(ResourceId resource, ActionKind kind)
    {
        if (_troubles.Count == 0)
            return null;
        _troubles.RemoveAll(t => t.Until <= world.Now);
        return _troubles.Find(t => t.Resource == resource && t.Kind == kind);
    }

    private void Kill(int place)
    {
        var script = _scripts[place];
        _scripts.RemoveAt(place);
        if (script.Life == host.Life)
            host.ActionEnded(new ActionResult(script.Request.Id, ActionOutcome.Killed, ""));
    }

    private void TakeEffect(WorldScript script)
    {
        if (script.HasTakenEffect)
            return;
        script.HasTakenEffect = true;
        var (row, isGood) = (script.Request.Resource, script.Outcome == ActionOutcome.Succeeded || script.Works);
        // A start that fails may have done half of its work.
        if (script.Request.Kind == ActionKind.Start && (isGood || world.Percent() < 50))
            Place(row, script);
        if (script.IsToStart == true)
            Place(row, script);
        if (script.Request.Kind == ActionKind.Stop && isGood && _present.Remove(ThingOf(row)))
        {
            if (script.Life != host.Life)
                _vanished.Add(row.Id);
            world.Say($"{host.Id} {ThingOf(row)} is gone{(script.Life == 0 ? ", by the guard" : "")}");
        }
        host.IsTouched = true;
    }

    private void Place(ResourceDefinition row, WorldScript script)
    {
        var thing = ThingOf(row);
        foreach (var (other, former) in _present)
        {
            // An address often has the nickname of its service.
            var mayBeSame = former is IpAddressDefinition == row is IpAddressDefinition;
            if (other != thing && former.Id.Nickname == row.Id.Nickname && mayBeSame)
                world.Fail($"{host.Id} starts {thing} beside {other}, which {row.Id} stood for before");
        }
        if (_present.ContainsKey(thing) && IsProgram(row))
            world.Fail($"{host.Id} runs {thing} twice");
        if (_present.TryAdd(thing, row))
            world.Say($"{host.Id} {thing} is here, token {script.Request.Token}");
        _present[thing] = row;
        _vanished.Remove(row.Id);
    }

    private void End(WorldScript script)
    {
        TakeEffect(script);
        if (script.Request.Kind == ActionKind.Stop && !Owns(script.Request.Resource.Id))
            _leftoverStoppedAt[script.Request.Resource.Id] = world.Now;
        if (script.Life != host.Life)
            return;
        var isHere = _present.ContainsKey(ThingOf(script.Request.Resource));
        var outcome = script.Request.Kind switch
        {
            ActionKind.Look => isHere ? ActionOutcome.Succeeded : ActionOutcome.Failed,
            ActionKind.Monitor when !isHere => ActionOutcome.Failed,
            // Even if the stop command has failed, the daemon sees that nothing is left.
            ActionKind.Stop when !isHere && Answers is null => ActionOutcome.Succeeded,
            ActionKind.Start or ActionKind.Stop or ActionKind.Monitor => script.Outcome,
        };
        host.ActionEnded(
            new ActionResult(script.Request.Id, outcome, outcome == ActionOutcome.Succeeded ? "" : "as told")
        );
    }

    private bool Owns(ResourceId resource) =>
        host.Log.State.Slots.Values.Any(s => s.Id.Resource == resource && s.Owner == host.Id);

    /// <summary>Such a resource runs twice if it is started twice.</summary>
    private static bool IsProgram(ResourceDefinition row) => row is ServiceDefinition or ApplicationDefinition;
}
