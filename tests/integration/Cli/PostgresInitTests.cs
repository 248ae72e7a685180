using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Postgres;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

public sealed class PostgresInitTests
{
    private static readonly PostgresPlan Possible = new(
        "n1",
        "postgres:shop",
        [],
        12L << 30,
        ["hba_file", "wal_log_hints"],
        "postgresql@17-main.service",
        [
            new PostgresHost("n2", "", "/var/lib/postgresql/17/main", 3 << 20, HasUserData: true),
            new PostgresHost("n3", "", IsSilent: true),
            new PostgresHost("n4", "", "/var/lib/postgresql/17/main", 3 << 20, HasUserData: true) { WasPrimary = true },
        ]
    );

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Init_DryRun_NamesWhatIsReplacedAndChangesNothing()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Postgres = Possible;

        var result = await RunCommand.ToEndAsync(
            ["postgres", "init", "shop", "--dry-run", "--socket", served.Path],
            Token
        );

        Assert.Equal(0, result.Exit);
        Assert.Contains(
            "OTHER DATABASES (3 MB) in /var/lib/postgresql/17/main",
            result.Output,
            StringComparison.Ordinal
        );
        Assert.Contains("n4 HAD A PRIMARY of this database", result.Output, StringComparison.Ordinal);
        Assert.Contains("systemctl unmask postgresql@17-main.service", result.Output, StringComparison.Ordinal);
        Assert.Empty(served.Source.Commands);
    }

    [Fact]
    public async Task Init_NoTerminalAndNotSaidYes_ChangesNothing()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Postgres = Possible;

        var result = await RunCommand.ToEndAsync(["postgres", "init", "shop", "--socket", served.Path], Token);

        Assert.Equal(2, result.Exit);
        Assert.Contains("give --yes", result.Errors, StringComparison.Ordinal);
        Assert.Empty(served.Source.Commands);
    }

    [Fact]
    public async Task Init_Refused_PrintsEachReason()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Postgres = Possible with { WhyNot = ["n2 cannot copy the data: it lacks postgis"] };
        served.Source.Answer = CommandAnswer.Refused(RefusalCode.NotYet, "n2 cannot copy the data: it lacks postgis");

        var result = await RunCommand.ToEndAsync(["postgres", "init", "shop", "--socket", served.Path], Token);

        Assert.Equal(1, result.Exit);
        Assert.Equal("drcm: refused: n2 cannot copy the data: it lacks postgis\n", result.Errors);
    }

    [Fact]
    public async Task Init_SaidYes_ReturnsWhenTheNodesThatAnswerHaveTheData()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Postgres = Possible;
        served.Source.Answer = new CommandAnswer(CommandOutcome.Committed, 58, ["an operator began postgres:shop"]);
        served.Source.Coming.Enqueue(WithCopy(40));
        served.Source.Shown = WithCopy(null);

        var result = await RunCommand.ToEndAsync(["postgres", "init", "shop", "--yes", "--socket", served.Path], Token);

        Assert.Equal(0, result.Exit);
        Assert.Contains("drcm: warning: n4 HAD A PRIMARY of this database", result.Errors, StringComparison.Ordinal);
        Assert.Equal(
            "an operator began postgres:shop.\nn1 is the primary.\nn2 has the data, and receives all changes.\n",
            result.Output
        );
        Assert.Equal(new PostgresInitRequest("shop"), served.Source.Commands[0].Request);
    }

    [Fact]
    public async Task Init_DatabaseIsWithdrawn_FailsWithTheReasonOfPostgres()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Postgres = Possible;
        served.Source.Answer = new CommandAnswer(CommandOutcome.Committed, 58, ["an operator began postgres:shop"]);
        var starting = WithCopy(40).Databases[0] with { Primary = null };
        served.Source.Shown = FakeDaemon.Status with { Databases = [starting with { IsNew = true }] };
        served.Source.Coming.Enqueue(served.Source.Shown);
        served.Source.Coming.Enqueue(
            FakeDaemon.Status with
            {
                Databases = [starting],
                Unfit = [new("n1", "postgres:shop", "PostgreSQL does not start", default, [])],
            }
        );

        var result = await RunCommand.ToEndAsync(["postgres", "init", "shop", "--yes", "--socket", served.Path], Token);

        Assert.Equal(1, result.Exit);
        Assert.Contains(
            "\ndrcm: postgres:shop did not get a primary on n1: PostgreSQL does not start\n",
            result.Errors,
            StringComparison.Ordinal
        );
    }

    private static ClusterStatus WithCopy(int? copied) =>
        FakeDaemon.Status with
        {
            Databases =
            [
                new DatabaseLine(
                    "postgres:shop",
                    "n1",
                    SyncMode.Available,
                    1,
                    1,
                    true,
                    [],
                    null,
                    null,
                    null,
                    [Copy("n1", false, null), Copy("n2", copied is null, copied), Copy("n3", false, null)]
                ),
            ],
        };

    private static CopyLine Copy(string node, bool isAwaited, int? copied) =>
        new(node, node, ReplicaRole.Standby, isAwaited, "", null, 0, null, copied, "");
}
