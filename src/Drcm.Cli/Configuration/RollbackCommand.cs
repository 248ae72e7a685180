namespace Drcm.Cli.Configuration;

/// <summary><c>drcm config rollback</c>: applies an earlier configuration again.</summary>
internal static class RollbackCommand
{
    public static Command Create()
    {
        var number = VersionFiles.Number("INDEX", "the version to return to; default: the one before the present");
        var options = new ApplyOptions();
        return options
            .AddTo(
                new Command(
                    "rollback",
                    "return the whole cluster to an earlier configuration: shows what will happen, then applies it as "
                        + "'config apply' does"
                )
                {
                    number,
                }
            )
            .Asking(
                (parsed, client, cancellationToken) =>
                {
                    var versions = VersionFiles.Read(parsed.GetValue<string>("--config"));
                    var version =
                        parsed.GetValue(number) is { } wanted ? VersionFiles.Find(versions, wanted)
                        : versions.Length > 1 ? versions[1]
                        : throw new ControlException(
                            "this node knows no earlier configuration",
                            "try it on another node",
                            ExitCodes.Failed
                        );
                    return ApplyCommand.RunAsync(
                        parsed.Terminal,
                        $"configuration {version.Index}",
                        version.Text,
                        options.Of(parsed),
                        client,
                        cancellationToken
                    );
                }
            );
    }
}
