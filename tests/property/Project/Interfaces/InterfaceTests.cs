using System.Reflection;
using Drcm.Cli.Migration.Original;
using Drcm.Node.History.AuditTool;
using Drcm.Node.History.LogTool;
using Drcm.Node.Resources.Crontabs;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Project.Interfaces;

/// <summary>No name that users, scripts, monitoring or older nodes rely on may disappear. Each list comes from the
/// program itself.</summary>
public sealed class InterfaceTests
{
    [Fact]
    public async Task Commands_EveryOneEverOffered_IsThere() =>
        InterfaceList.Check(
            "commands",
            [
                .. CommandLines.OfDrcm(),
                .. CommandLines.OfDaemon(),
                .. CommandLines.OfServer(),
                .. await CommandLines.OfServerClientAsync(),
            ]
        );

    [Fact]
    public void Json_EveryFieldEverWritten_IsThere() => InterfaceList.Check("json", JsonFields.All());

    [Fact]
    public void Json_EveryTextOfThePrograms_IsInTheList()
    {
        Assert.Empty(JsonFields.Unlisted());
        var commands = CommandLines
            .OfDrcm()
            .Where(c => c.EndsWith(" --json", StringComparison.Ordinal))
            .Select(c => c[..^" --json".Length]);
        Assert.All(commands, command => Assert.Contains(JsonFields.Forms, f => f.Where.Split(':')[0] == command));
    }

    [Fact]
    public void Configuration_EveryKeyAndColumnEverRead_IsThere() => InterfaceList.Check("cm.cfg", ConfigNames.All());

    [Fact]
    public void Events_EveryOneEverStored_IsThere() => InterfaceList.Check("events", EventForms.All());

    [Fact]
    public async Task Http_EveryRouteEverServed_IsThere() =>
        InterfaceList.Check("http", await HttpQuestions.AllAsync());

    [Fact]
    public async Task Metrics_EveryNameAndLabelEverShown_IsThere() =>
        InterfaceList.Check("metrics", await MetricNames.AllAsync());

    [Fact]
    public void Audit_EveryColumnEverOffered_IsThere() => InterfaceList.Check("audit", AuditColumns.All());

    [Fact]
    public void Scripts_EveryActionEverTaken_IsThere() => InterfaceList.Check("scripts", ShellNames.All());

    [Fact]
    public void Environment_EveryVariableEverRead_IsThere() =>
        InterfaceList.Check(
            "environment",
            [
                .. ProgramWords
                    .Like("[A-Z][A-Z0-9]*(_[A-Z0-9]+)+=?|[A-Z]{4,}=")
                    .Where(w => !w.StartsWith("CM_", StringComparison.Ordinal))
                    .Where(w => !w.StartsWith("CAP_", StringComparison.Ordinal))
                    // PostgreSQL's own: a file in its data directory, and a variable of its programs.
                    .Where(w => w is not ("PG_VERSION" or "PGPASSWORD=" or "INCLUDE_DIR" or "INCLUDE_IF_EXISTS"))
                    // A key in the files of systemd-networkd, a field of the journal, and a keyword of keepalived.
                    .Where(w => w is not ("ADMIN_STATE=" or "INVOCATION_ID=" or "FILE_CHECK"))
                    // Those of other programs, which drcm only leaves out of a warning.
                    .Where(w =>
                        w
                            is not (
                                "INVOCATION_ID"
                                or "JOURNAL_STREAM"
                                or "LS_COLORS"
                                or "PG_GRANDPARENT_PID"
                                or "PG_OOM_ADJUST_FILE"
                                or "PG_OOM_ADJUST_VALUE"
                            )
                    )
                    .Select(w => w.TrimEnd('=')),
                .. ShellNames.Variables(),
            ]
        );

    [Fact]
    public void ControlProtocol_EveryCommandEverTaken_IsThere() =>
        InterfaceList.Check("control-protocol", Constants<string>(typeof(ControlProtocol)).Select(c => $"{c.Value}"));

    [Fact]
    public void ExitCodes_EveryOneEverGiven_IsThere() =>
        InterfaceList.Check(
            "exit-codes",
            [
                .. Codes("drcm", typeof(ExitCodes)),
                .. Enum.GetValues<HealthLevel>().Select(level => $"drcm status --check {(int)level}: {level}"),
                .. Codes("drcm_server", typeof(ClientCommands)),
                .. Codes("drcm audit", typeof(AuditProgram)),
                .. Codes("drcm log", typeof(LogProgram)),
                .. Codes("drcmd cron-exec", typeof(CronExec)),
            ]
        );

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Compare_EntryIsGone_FailsAndStays(bool rewrites)
    {
        var (lines, problem) = InterfaceList.Compare("x", ["--old", "--same"], ["--new", "--same"], rewrites);

        Assert.Contains("--old", lines);
        Assert.Contains("--old", problem, StringComparison.Ordinal);
        Assert.Contains("a replaced name stays as an alias", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Compare_EntryIsNew_FailsUntilItIsAdded()
    {
        Assert.NotNull(InterfaceList.Compare("x", ["--same"], ["--new", "--same"], rewrites: false).Problem);

        var (lines, problem) = InterfaceList.Compare("x", ["--same"], ["--new", "--same"], rewrites: true);

        Assert.Equal(["--new", "--same"], lines);
        Assert.Null(problem);
    }

    /// <summary>Only values that fit into a byte are exit codes. The class may have other constants.</summary>
    private static IEnumerable<string> Codes(string program, Type type) =>
        Constants<int>(type).Where(c => c.Value <= byte.MaxValue).Select(c => $"{program} {c.Value}: {c.Name}");

    private static IEnumerable<(string Name, T Value)> Constants<T>(Type type) =>
        type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(f => f.IsLiteral && f.FieldType == typeof(T))
            .Select(f => (f.Name, (T)f.GetRawConstantValue()!));
}
