using Drcm.Node.History.AuditTool;
using Drcm.StateMachine.Views.History;
using Microsoft.Data.Sqlite;
using Xunit;

namespace Drcm.Integration.Tests.Node.History;

public sealed class OwnershipRowTests
{
    [Theory]
    [InlineData("failback", "death", "takeover")]
    [InlineData("failback", "fenced", "takeover")]
    [InlineData("failback", "failback", "failback")]
    [InlineData("failback", "operator", "failback")]
    [InlineData("start", "first_start", "start")]
    public void Ownership_HomeTakesOverFromALostNode_IsATakeover(string stored, string cause, string kind)
    {
        using var database = new SqliteConnection("Data Source=:memory:");
        database.Open();
        using var question = database.CreateCommand();
        question.CommandText = "select 'ip:web@n1', 5, 'n1', $kind, $cause, 'why', 0, null, null, null, null";
        question.Parameters.AddWithValue("$kind", stored);
        question.Parameters.AddWithValue("$cause", cause);
        using var row = question.ExecuteReader();
        Assert.True(row.Read());

        Assert.Equal(kind, AuditRecords.Ownership(row).Kind);
    }

    [Theory]
    [InlineData(-2, null)]
    [InlineData(2, null)]
    [InlineData(30, 6)]
    public void OfFaults_ChecksMoveAnAddress_NotCountedBesideANewPrimary(int secondsApart, int? counted)
    {
        OwnershipRow[] moves =
        [
            .. Enumerable
                .Range(0, 6)
                .Select(i => new OwnershipRow(
                    "ip:reports@n3",
                    i,
                    i % 2 == 0 ? "n2" : "n3",
                    "",
                    i % 2 == 0 ? "check" : "failback",
                    "",
                    ShopLog.Zero.AddMinutes(i),
                    null,
                    null,
                    null,
                    null
                )),
        ];
        DateTimeOffset[] promotions = [.. moves.Select(move => move.From.AddSeconds(secondsApart))];

        Assert.Equal(counted, FlappingLine.OfFaults("ip:reports@n3", moves, promotions)?.Moves);
    }
}
