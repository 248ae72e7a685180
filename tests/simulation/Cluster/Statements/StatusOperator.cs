using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Simulation.Cluster.Statements;

/// <summary>An operator who knows only the status. After the faults are healed, the operator runs the commands that its
/// findings name. That must be enough to make every node say HEALTHY.</summary>
internal sealed class StatusOperator(World world, StatusChecks checks)
{
    private const string Kind = "not healthy";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private TimeSpan _lookAt;

    /// <summary>Every node has said HEALTHY, and the status had no command left to run.</summary>
    public bool IsDone { get; private set; }

    /// <summary>A database without a copy that can continue is rightly CRITICAL.</summary>
    private bool CanBeHealthy => world.Database?.Operator.HasGivenUp != true;

    public void Advance()
    {
        if (world.Now < _lookAt || world.Log.Leader is not { } id || !world.Hosts[id].IsTakingPart)
            return;
        _lookAt = world.Now + PollInterval;
        var status = checks.StatusOf(world.Hosts[id]);
        var health = Health.Of(status);
        Remedy[] remedies =
        [
            .. health.Findings.Select(f => Remedy.In(status, checks.Rules.Remedy(f))).OfType<Remedy>(),
        ];
        foreach (var remedy in remedies)
        {
            world.Say($"the operator runs {remedy.Text}");
            world.Log.Ask(remedy.Command);
        }
        IsDone =
            !CanBeHealthy
            || (
                remedies is []
                && health.Level == HealthLevel.Good
                && world.Hosts.Values.All(host => host.IsTakingPart && IsHealthy(checks.StatusOf(host)))
            );
    }

    /// <summary>No node is in doubt, and each says HEALTHY.</summary>
    public void ExpectWell()
    {
        checks.ExpectNoDoubt();
        foreach (var status in CanBeHealthy ? checks.All() : [])
        {
            var codes = Health.Of(status).Findings.Where(f => f.Severity > HealthLevel.Good).Select(f => f.Code);
            var but = $"all is healed, and its remedies were followed: {string.Join(", ", codes)}";
            checks.Expect(IsHealthy(status), Kind, status, but);
        }
    }

    private static bool IsHealthy(ClusterStatus status) =>
        Health.Summary(status).StartsWith("HEALTHY:", StringComparison.Ordinal);
}
