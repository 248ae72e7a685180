using Drcm.Node.Replicas.Postgres.Server;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

public sealed class ServerMessagesTests
{
    [Theory]
    [InlineData("PANIC:  could not write to file", "could not write to file")]
    [InlineData("LOG:  00000: received fast shutdown request", "received fast shutdown request")]
    [InlineData("LOG:  statement: select 1 -- PANIC:  private", "server process (PID 7) was terminated by signal 6")]
    public void WhyStopped_SeveralMessages_IsTheFirstThatEndsTheServer(string first, string why) =>
        Assert.Equal(
            why,
            ServerMessages.WhyStopped([
                $"2027-01-05 10:00:00 UTC [7] {first}",
                "2027-01-05 10:00:00 UTC [1] LOG:  server process (PID 7) was terminated by signal 6",
                "2027-01-05 10:00:00 UTC [1] LOG:  database system is shut down",
            ])
        );

    /// <summary>After the cause, a client is told that the server is starting.</summary>
    [Theory]
    [InlineData("FATAL:", "DETAIL:", "HINT:", "FATAL:  the database system is starting up")]
    [InlineData("PANIC:", "DETAIL:", "HINT:", "FATAL:  the database system is in recovery mode")]
    [InlineData("FATAL:", "DETAIL:", "TIPP:", "FATAL:  das Datenbanksystem startet")]
    [InlineData("FATAL:", "DÉTAIL:", "ASTUCE :", "FATAL:  le système de bases de données se lance")]
    [InlineData("FATALE:", "DETTAGLI:", "SUGGERIMENTO:", "FATALE:  il database si sta avviando")]
    [InlineData("ВАЖНО:", "ПОДРОБНОСТИ:", "ПОДСКАЗКА:", "ВАЖНО:  система баз данных запускается")]
    [InlineData("致命错误:", "详细信息:", "提示:", "致命错误:  数据库系统启动中")]
    public void Reason_AnyLanguage_IsTheCauseWithDetailAndHint(
        string fatal,
        string detail,
        string hint,
        string early
    ) =>
        Assert.Equal(
            "a; b; c",
            ServerMessages.Reason([
                $"[7] {fatal}  old",
                $"[8] {fatal}  a",
                $"[8] {detail}  b",
                $"[8] {hint}  c",
                $"[9] {early}",
            ])
        );

    [Fact]
    public void Reason_LaterMessageQuotesAStatement_LeavesItOut() =>
        Assert.Equal(
            "a",
            ServerMessages.Reason([
                "[8] FATAL:  a",
                "[7] LOG:  server process (PID 9) was terminated by signal 9: Killed",
                "[7] DETAIL:  Failed process was running: alter role app password 'hush'",
            ])
        );

    [Theory]
    [InlineData("LOG:  parameter \"app.jwt\" changed to \"a b\"", "LOG:  parameter \"app.jwt\" ***")]
    [InlineData(
        "LOG:  Parameter »ssl_passphrase_command« auf »echo a« gesetzt",
        "LOG:  Parameter »ssl_passphrase_command« ***"
    )]
    [InlineData("LOG:  parameter \"work_mem\" changed to \"8MB\"", "LOG:  parameter \"work_mem\" changed to \"8MB\"")]
    public void WithoutData_ReloadLogsAValue_HidesItIfItMayBeSecret(string line, string shown) =>
        Assert.Equal([shown], ServerMessages.WithoutData([line]));

    [Theory]
    [InlineData("command \"ecko hush\" failed", "command \"ecko ***\" failed")]
    [InlineData("could not execute command \"a \"hu sh\" b\": no room", "could not execute command \"a ***\": no room")]
    [InlineData("Befehl »ecko hush« fehlgeschlagen", "Befehl »ecko ***« fehlgeschlagen")]
    [InlineData("la commande « ecko hush » a échoué", "la commande « ecko *** » a échoué")]
    [InlineData("la commande « /bin/ask » a échoué", "la commande « /bin/ask » a échoué")]
    [InlineData("ошибка команды \"ecko hush\"", "ошибка команды \"ecko ***\"")]
    [InlineData("コマンド\"ecko hush\"の実行に失敗しました", "コマンド\"ecko ***\"の実行に失敗しました")]
    [InlineData("\"ecko hush\" 명령 실패", "\"ecko ***\" 명령 실패")]
    [InlineData("command \"/bin/ask\" failed", "command \"/bin/ask\" failed")]
    [InlineData("could not load private key file \"/a b\"", "could not load private key file \"/a b\"")]
    public void Messages_PassphraseCommandHasFailed_QuoteOnlyItsProgram(string logged, string shown)
    {
        string[] reload = [$"LOG:  {logged}", "LOG:  SSL configuration was not reloaded"];

        Assert.Equal(shown, ServerMessages.Reason([$"FATAL:  {logged}"]));
        Assert.Equal($"TLS: {shown}", ServerMessages.WhyNoTls(reload));
        Assert.Equal([$"FATAL:  {shown}"], ServerMessages.WithoutData([$"FATAL:  {logged}"]));
    }

    [Fact]
    public void WithoutData_StatementsAndErrorsOfClients_QuoteNoText() =>
        Assert.Equal(
            [
                "LOG:  statement: alter role app password ***",
                "LOG:  statement: select ***",
                "LOG:  l'archivage a échoué",
                "FATAL:  no disk",
            ],
            ServerMessages.WithoutData([
                "LOG:  statement: alter role app password 'one",
                "\ttwo LOG:  three'",
                "LOG:  statement: select $a$four$a$",
                "ERROR:  duplicate key",
                "DETAIL:  Key (name)=(five) already exists.",
                "LOG:  l'archivage a échoué",
                "FATAL:  no disk",
            ])
        );
}
