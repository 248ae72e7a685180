using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Stored;

public sealed class BackupKeysTests
{
    [Fact]
    public void Read_BothKeys_HaveTheirValuesAndWaitForLevelFive()
    {
        var definition = SyncCopiesTests.Read("pgbackrest=pgbackrest --stanza=shop, backup_max_hours=26").Definition!;

        var row = Assert.Single(definition.Resources.OfType<DatabaseDefinition>());
        Assert.Equal(("pgbackrest --stanza=shop", 26), (row.BackupCommand, row.BackupMaxHours));
        Assert.Equal(
            ["pgbackrest", "backup_max_hours"],
            FeatureTable.Missing(FeatureTable.All, definition, level: 4).Select(feature => feature.Name.Split(' ')[0])
        );
    }

    [Theory]
    [InlineData("pgbackrest=/usr/local/bin/archive %p")]
    [InlineData("backup_max_hours=-1")]
    public void Read_AWrongValue_IsAnErrorAtTheOption(string option) =>
        Assert.Contains(SyncCopiesTests.Read(option).Diagnostics, d => d is { Severity: Severity.Error, Line: 7 });
}
