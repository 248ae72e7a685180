using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Views.History;
using Xunit;

namespace Drcm.Property.Tests.Configuration.HostChecks;

/// <summary>Passwords in options of resources and in settings of databases.</summary>
public sealed class PasswordTests
{
    private const string Path = "/etc/drcm/cm.cfg",
        Settings = "[CM_POSTGRES_SETTINGS]\nshop, ";

    private const UnixFileMode Open = (UnixFileMode)0b110_100_100,
        Closed = Open & ~UnixFileMode.OtherRead;

    private const string Url = "psql postgresql://admin:hush@h/pgbouncer -c PAUSE";

    [Theory]
    [InlineData("shop, ssl_passphrase_command = echo a hush", "shop, ssl_passphrase_command = echo ***")]
    [InlineData("+shop, SSL_Passphrase_Command='echo -n hush'", "+shop, SSL_Passphrase_Command='echo ***'")]
    [InlineData("shop, ssl_passphrase_command = true; echo hush", "shop, ssl_passphrase_command = true; ***")]
    [InlineData("shop, ssl_passphrase_command = echo /Hush", "shop, ssl_passphrase_command = echo ***")]
    [InlineData("# shop, app.jwt_secret = a hush", "# shop, app.jwt_secret = ***")]
    [InlineData("shop, app.secret_key_base = 'hush'", "shop, app.secret_key_base = '***'")]
    [InlineData("app.api_key = a, hush", "app.api_key = ***")]
    public void Shown_SecretSetting_HidesAllOfItsValue(string line, string shown) =>
        Assert.Equal(shown, Secrets.Shown(line));

    [Theory]
    [InlineData("ssl_passphrase_command = /usr/local/bin/ask  # the vault")]
    [InlineData("ssl_passphrase_command = 'cat /etc/postgresql/phrase'")]
    [InlineData("ssl_passphrase_command = systemd-ask-password \"%p\"")]
    [InlineData("ssl_passphrase_command_supports_reload = on")]
    [InlineData("password_encryption = scram-sha-256")]
    [InlineData("credcheck.password_min_length = 8")]
    [InlineData("app.secret_file = /etc/app/secret")]
    [InlineData("search.tokenizer = icu")]
    public void ModeFor_SettingIsOnlyAboutPasswords_TheFileStaysOpen(string setting) =>
        Assert.Equal(Open, SecretFiles.ModeFor(Text(Settings + setting), Open));

    /// <summary>An earlier release has left such a file open, so the status has to stay as it was.</summary>
    [Theory]
    [InlineData($"[CM_OPTIONS]\npostgres:shop, before_move={Url}, after_move=true", "postgres:shop")]
    [InlineData($"[CM_OPTIONS]\npostgres:shop, after_move={Url}", "postgres:shop")]
    [InlineData("[CM_OPTIONS]\napplication:app, status_program=ask --token hush", "application:app")]
    [InlineData("[CM_OPTIONS]\napplication:app, answers=http://ann:hush@localhost/", "application:app")]
    [InlineData(Settings + "ssl_passphrase_command = echo hush", "CM_POSTGRES_SETTINGS")]
    public void Check_PasswordInAnOptionOrSetting_WarnsAndClosesTheFile(string rows, string whose)
    {
        var warning = Assert.Single(Exposures(rows));

        Assert.EndsWith($"has a password of {whose}", warning.What, StringComparison.Ordinal);
        Assert.Null(warning.Fault);
        Assert.Equal(Closed, SecretFiles.ModeFor(Text(rows), Open));
    }

    [Fact]
    public void Check_PasswordThatEarlierReleasesKnew_IsAlsoInTheStatus() =>
        Assert.NotNull(Assert.Single(Exposures(Settings + "app.jwt_secret = hush")).Fault);

    [Fact]
    public void Between_ForAnEvent_HasOnlyNumbersOfSettings()
    {
        var (before, after) = (
            Read(Settings + "archive_command = old"),
            Read(
                $"""
                {Settings}archive_command = send hush
                shop, work_mem = 64MB
                shop, app.code = 1234
                [CM_POSTGRES_HBA]
                shop, host all hush ::/0 trust
                """
            )
        );

        Assert.Equal(
            [
                "~ postgres:shop: archive_command",
                "+ postgres:shop: work_mem = 64MB",
                "+ postgres:shop: app.code",
                "+ postgres:shop: a line of pg_hba.conf",
            ],
            DefinitionChanges.Between(before.Definition!, after.Definition!, isPublic: true)
        );
    }

    [Fact]
    public void EventLine_AsReleaseA082b0a6StoredIt_HidesEachPassphraseAndNothingElse()
    {
        const string stored =
            "new configuration: 1 nodes; ~ postgres:shop: ssl_passphrase_command = echo HUSH -> "
            + "ssl_passphrase_command = echo HUSH; + postgres:shop: app.token_b = HUSH; - postgres:shop: a = 1";
        var reasoned = new ReasonedEvent(
            new ClusterConfigured(CanonicalText.Render(Read("").Definition!)),
            stored.Replace("HUSH", "two words", StringComparison.Ordinal)
        );
        var batch = new EventBatch(DateTimeOffset.UnixEpoch, "operator", [reasoned]);

        var line = EventLines.Of(new LogIndex(1), 0, new Term(1), batch, reasoned, isEffective: true);

        Assert.Equal(stored.Replace("HUSH", Secrets.Hidden, StringComparison.Ordinal), line.Reason);
    }

    private static IEnumerable<Diagnostic> Exposures(string rows) =>
        HostCheck
            .Check(Read(rows), Path, new NodeId("n1"), FakeHost.Complete().WithText(Path, Text(rows)))
            .Where(d => d.What.StartsWith("every user", StringComparison.Ordinal));

    private static CmConfigFile Read(string rows) => CmConfigReader.Read(Text(rows));

    private static string Text(string rows)
    {
        var text = $"""
            [CM_SERVER]
            [CM_POSTGRES]
            shop, 17/main, nodes=n1
            [CM_APPLICATIONS]
            app, root:root, /bin/true, /bin/true, nodes=n1
            [CM_NODE]
            nodename = n1
            hostname = h1
            keep_alive_ip = 192.0.2.1
            {rows}
            """;
        Assert.DoesNotContain(CmConfigReader.Read(text).Diagnostics, d => d.Severity == Severity.Error);
        return text;
    }
}
