using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Nodes;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

public sealed class OwnChecksTests
{
    private const int Level = FeatureLevel.Fourth;

    private static readonly NodeId Self = new("n2");

    /// <summary>Otherwise the owner would give its address up for a check that is bad everywhere.</summary>
    [Fact]
    public void Reports_ChangedCheckIsNotMadeYet_CallItUnknown()
    {
        var (former, changed) = (Read("three-checks"), Read("three-checks-mistyped"));
        var checks = new OwnChecks(Self, []);
        checks.See(new([]) { Made = Topology.Of(former).ChecksOn(Self) });
        Assert.Empty(checks.Reports(former, Level));

        Assert.Equal(new UnfitReport("check:ready", ""), Assert.Single(checks.Reports(changed, Level)));

        checks.See(new([]) { Made = Topology.Of(changed).ChecksOn(Self) });
        Assert.Empty(checks.Reports(changed, Level));
    }

    /// <summary>When the owner has decided, each other node has had one look too, in both directions.</summary>
    [Fact]
    public void Reports_OneLookHasContradicted_CallTheCheckUnknown()
    {
        var definition = Read("three-checks");
        var made = Topology.Of(definition).ChecksOn(Self);
        var record = new CheckRecord(made.Single(c => c.Nickname == "ready"));
        var (checks, bad) = (new OwnChecks(Self, []), new CheckResult("refused"));
        string? After(CheckResult look, int level = Level)
        {
            _ = record.Take(look, TimeSpan.Zero);
            checks.See(
                new(record.Report is { } report ? [report] : [])
                {
                    Made = made,
                    Wavering = record.IsWavering ? [record.Check.Name] : [],
                }
            );
            return checks.Reports(definition, level).Select(u => u.Why).SingleOrDefault();
        }

        var good = CheckResult.Good;
        CheckResult[] looks = [good, bad, good, good, bad, bad, bad, good, bad, bad, good, good];
        string?[] reported = [null, "", "", null, "", "", "refused", "", "", "refused", "", null];
        Assert.Equal(reported, looks.Select(look => After(look)));
        Assert.Null(After(bad, FeatureLevel.Third));
    }

    private static ClusterDefinition Read(string name) => StoredText.Read(StoryRun.Definition(name));
}
