namespace Drcm.StateMachine.Configuration.HostChecks;

/// <summary>Checks whether this host can send to the rows of <c>[CM_ALERTS]</c>. Never an error, because a cluster
/// without alerts still works.</summary>
internal static class AlertCheck
{
    private const UnixFileMode Others = UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    public static IEnumerable<Diagnostic> Check(ClusterDefinition definition, SourceMap sources, IHostFacts host)
    {
        foreach (var row in definition.Alerts)
        {
            var at = sources.Of($"alert:{row.Label}");
            if (
                row.Channel is AlertChannel.Mail or AlertChannel.Text
                && row.Relay.Length == 0
                && !AlertRow.MailPrograms.Any(p => host.Stat(p) is { IsDirectory: false })
            )
                yield return Diagnostic.Warning(
                    at,
                    $"{row.Label} has no relay, and this host no mail program ({AlertRow.MailPrograms[0]})",
                    "write relay=HOST, or install one (msmtp-mta, postfix)"
                );
            foreach (var secret in new[] { row.SecretFile, row.PasswordFile }.Where(f => f.Length > 0))
            {
                if (host.Stat(secret) is not { IsDirectory: false, IsReadable: true } file)
                    yield return Diagnostic.Warning(
                        at,
                        $"{secret} is missing or cannot be read",
                        "create it on every node, with mode 600"
                    );
                else if ((file.Mode & Others) != UnixFileMode.None)
                {
                    var what = $"{secret} has mode {AuthKeyRules.Octal(file.Mode)}: everybody can read the secret";
                    yield return SecretFiles.Exposing(
                        Diagnostic.Warning(at, what, $"chmod 600 {ShellWords.Quoted(secret)}"),
                        secret,
                        host
                    );
                }
            }
            if (
                row.Program.Length > 0
                && (
                    host.Stat(row.Program) is not { IsDirectory: false } program
                    || !program.Mode.HasFlag(UnixFileMode.UserExecute)
                )
            )
                yield return Diagnostic.Warning(
                    at,
                    $"{row.Program} is missing, or cannot be executed",
                    "put it there on every node, and chmod 755 it"
                );
        }
    }
}
