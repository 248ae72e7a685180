using System.Text.Json.Serialization;
using Drcm.Cli.Shell.Forecasts;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Model.Fencing;
using Drcm.StateMachine.Configuration.Stored;

namespace Drcm.Cli.Configuration;

/// <summary>What <c>drcm config check --json</c> prints.</summary>
internal sealed record CheckReport(
    string File,
    bool Ok,
    int Errors,
    int Warnings,
    ImmutableArray<FindingReport> Findings,
    SummaryReport? Summary
)
{
    public static CheckReport Of(
        string path,
        ImmutableArray<Diagnostic> findings,
        ClusterDefinition? definition,
        ImmutableArray<FenceMeans> fencing,
        IHostFacts host
    )
    {
        var errors = findings.Count(d => d.Severity == Severity.Error);
        return new CheckReport(
            path,
            errors == 0,
            errors,
            findings.Length - errors,
            [.. findings.Select(FindingReport.Of)],
            definition is null ? null : SummaryReport.Of(definition, fencing, host)
        );
    }
}

/// <param name="Line">Line number from 1; 0: the file as a whole.</param>
/// <param name="Prevents">A resource that this host could not start because of that; empty: none.</param>
internal sealed record FindingReport(string Severity, int Line, int Column, string What, string Remedy, string Prevents)
{
    /// <summary>Name under which <c>drcm status</c> shows a finding about the host; empty: it has none.</summary>
    public string Fault { get; init; } = "";

    /// <summary>The daemon notices that by itself at once.</summary>
    public bool IsWatched { get; init; }

    public static FindingReport Of(Diagnostic finding) =>
        new(
            finding.Severity == StateMachine.Configuration.Syntax.Severity.Error ? "error" : "warning",
            finding.Line,
            finding.Column,
            finding.What,
            finding.Remedy,
            finding.Prevents?.ToString() ?? ""
        )
        {
            Fault = finding.Fault?.ToString() ?? "",
            IsWatched = finding.IsWatched,
        };
}

internal sealed record SummaryReport(
    string Digest,
    TimingReport Timing,
    ImmutableArray<string> Nodes,
    ImmutableArray<string> Voters,
    int VoterLossesSurvived,
    ImmutableArray<string> Exclusive,
    ImmutableArray<string> NotExclusive,
    ImmutableArray<string> WithoutBackup,
    ImmutableArray<string> Survives,
    ImmutableArray<string> StopsFor,
    string HelpsMost,
    ImmutableArray<string> Fencing
)
{
    /// <summary>Conditions for a takeover of <see cref="Exclusive"/>.</summary>
    public ImmutableArray<string> Takeovers { get; init; } = [];

    /// <summary>The node whose loss stops most, and what it does.</summary>
    public string WorstLoss { get; init; } = "";

    /// <summary>What each replicated database can lose.</summary>
    public ImmutableArray<string> CanLose { get; init; } = [];

    /// <summary>Rows for [CM_OPTIONS], one for each resource that waits for mounts without using them.</summary>
    public ImmutableArray<string> WithRows { get; init; } = [];

    /// <summary>Rows for [CM_OPTIONS] with which drcm stops services that somebody starts on a node without their
    /// disk.</summary>
    public ImmutableArray<string> RecommendedRows { get; init; } = [];

    public static SummaryReport Of(ClusterDefinition definition, ImmutableArray<FenceMeans> fencing, IHostFacts host)
    {
        var summary = ConfigSummary.On(host, definition, fencing.All(f => f.EndsHost));
        var survival = Survival.Of(summary);
        return new SummaryReport(
            ConfigDigest.Of(definition),
            TimingReport.Of(definition.Timing),
            Words(summary.Nodes.Select(n => n.Id)),
            Words(summary.Voters),
            summary.LossesSurvived,
            Words(summary.Exclusive),
            Words(summary.Shared),
            Words(summary.WithoutBackup),
            survival.Survives,
            survival.StopsFor,
            survival.HelpsMost,
            [.. fencing.Select(f => f.Words)]
        )
        {
            Takeovers = [.. summary.Takeovers()],
            WorstLoss = Losses.Worst(definition, host),
            CanLose = [.. summary.Databases.Select(d => $"{d.Database}, {d.Text}")],
            RecommendedRows = summary.RowsToStop,
            WithRows = [.. summary.MountWaits.Select(w => w.Row)],
        };
    }

    private static ImmutableArray<string> Words<T>(IEnumerable<T> items)
        where T : struct => [.. items.Select(i => i.ToString() ?? "")];
}

internal sealed record TimingReport(
    double KeepAliveIntervalMs,
    double DeadAfterMs,
    double LeaseMs,
    double StopBudgetMs,
    double ElectionTimeoutMs,
    double InitdeadMs
)
{
    public static TimingReport Of(TimingDefinition timing) =>
        new(
            timing.KeepAliveInterval.TotalMilliseconds,
            timing.DeadAfter.TotalMilliseconds,
            timing.Lease.TotalMilliseconds,
            timing.StopBudget.TotalMilliseconds,
            timing.ElectionTimeout.TotalMilliseconds,
            timing.InitDead.TotalMilliseconds
        );
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true)]
[JsonSerializable(typeof(CheckReport))]
[JsonSerializable(typeof(ShowReport))]
[JsonSerializable(typeof(TemplateReport))]
[JsonSerializable(typeof(VersionList))]
internal sealed partial class ConfigJson : JsonSerializerContext;
