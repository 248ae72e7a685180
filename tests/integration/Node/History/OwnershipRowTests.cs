using Drcm.Node.History.AuditTool;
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
    public void Of_HomeTakesOverFromALostNode_IsATakeover(string stored, string cause, string kind)
    {
        using var database = new SqliteConnection("Data Source=:memory:");
        database.Open();
        using var question = database.CreateCommand();
        question.CommandText = "select 'ip:web@n1', 5, 'n1', $kind, $cause, 'why', 0, null, null, null, null";
        question.Parameters.AddWithValue("$kind", stored);
        question.Parameters.AddWithValue("$cause", cause);
        using var row = question.ExecuteReader();
        Assert.True(row.Read());

        Assert.Equal(kind, OwnershipRow.Of(row).Kind);
    }
}
