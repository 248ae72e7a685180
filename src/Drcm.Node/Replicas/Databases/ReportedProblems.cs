using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Databases;

/// <summary>The problems of this node's server of one database that the leader is told about. Each subject, such as
/// the archive or the settings, has a <see cref="LastingProblem"/> of its own, so that none hides another.</summary>
internal sealed class ReportedProblems(ResourceId database, TimeProvider time)
{
    private readonly LastingProblem _replica = new(time);
    private readonly LastingProblem _archive = new(time);
    private readonly LastingProblem _settings = new(time);
    private readonly LastingProblem _promotion = new(time);
    private readonly LastingProblem _clients = new(time);

    /// <summary>The problems that have lasted, as the leader receives them: at most one text per subject.</summary>
    public IEnumerable<UnfitReport> Lasting =>
        (
            ((string What, string? Why)[])
                [
                    (database.ToString(), _replica.Text),
                    (DatabaseRemarks.Archive(database.Nickname), _archive.Text),
                    (DatabaseRemarks.Settings(database.Nickname), _settings.Text),
                    (DatabaseRemarks.Promotion(database.Nickname), _promotion.Text),
                    (DatabaseRemarks.Clients(database.Nickname), _clients.Text),
                ]
        )
            .Where(u => u.Why is not null)
            .Select(u => new UnfitReport(u.What, u.Why!));

    /// <summary>Records what a poll of the server has found.</summary>
    /// <param name="orderProblem">Why the server does not do what the log orders.</param>
    /// <param name="hookProblem">Why a switchover hook has failed.</param>
    /// <returns>Whether <see cref="Lasting"/> has changed.</returns>
    public bool See(string? orderProblem, IReadOnlyList<ReplicaProblem> problems, string? hookProblem)
    {
        bool[] changes =
        [
            _replica.See(orderProblem ?? problems.TextFor(ProblemEffects.NeedsRepair)),
            _archive.See(problems.TextFor(ProblemEffects.BackupsAtRisk)),
            _settings.See(problems.TextFor(ProblemEffects.DiffersFromPrimary)),
            _promotion.See(problems.TextFor(ProblemEffects.PromotionAtRisk)),
            _clients.See(hookProblem),
        ];
        return changes.Contains(true);
    }
}
