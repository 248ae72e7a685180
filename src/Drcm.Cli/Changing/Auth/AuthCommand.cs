using System.Text.Json;
using Drcm.StateMachine.Configuration.HostChecks;

namespace Drcm.Cli.Changing.Auth;

/// <summary><c>drcm auth</c>: the auth key, the only secret of a cluster.</summary>
internal static class AuthCommand
{
    public static Command Create()
    {
        var force = new Option<bool>("--force")
        {
            Description = "replace an existing key; nodes with the old key are then refused",
        };
        return CommandAction.Family(
            "auth",
            "create, show and replace the auth key, the only secret of a cluster",
            OfFile(
                "init",
                "create a new auth key beside the configuration file",
                (path, parsed, isJson) => Init(parsed.Terminal, path, parsed.GetValue(force), isJson),
                force
            ),
            OfFile("show", "print path, mode and fingerprint of the auth key, never the key", (path, parsed, isJson) =>
                Show(parsed.Terminal, path, isJson)
            ),
            RotateCommand.Create()
        );
    }

    /// <summary>A command for the key beside a configuration file.</summary>
    private static Command OfFile(
        string name,
        string description,
        Func<string, ParseResult, bool, int> run,
        params ReadOnlySpan<Option> others
    )
    {
        var (config, json) = (CommonOptions.Config(), CommonOptions.Json());
        var command = new Command(name, description) { config };
        foreach (var option in others)
            command.Add(option);
        command.Add(json);
        command.SetBody(parsed =>
            run(Path.GetFullPath(parsed.GetRequiredValue(config)), parsed, parsed.GetValue(json))
        );
        return command;
    }

    /// <summary>Writes a new key beside the configuration file, with the modes that the daemon demands.</summary>
    private static int Init(Terminal terminal, string configPath, bool force, bool asJson)
    {
        var path = AuthKeyRules.KeyPathOf(configPath);
        try
        {
            if (File.Exists(path) && !force)
                throw new ControlException(
                    $"{path} exists",
                    "keep it, or replace it with --force and copy the new one to every node",
                    ExitCodes.Failed
                );
            if (!Directory.Exists(Path.GetDirectoryName(configPath)))
                throw new ControlException(
                    $"{Path.GetDirectoryName(configPath)} does not exist",
                    "create it, or give the right file with --config",
                    ExitCodes.Failed
                );
            AuthKeyFile.Create(configPath);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ControlException(
                $"{path} cannot be written: {e.Message}",
                "run as root, or name a file of yours with --config",
                ExitCodes.Failed
            );
        }
        var report = AuthKeyFile.Describe(path, configPath);
        terminal.Out.WriteLine(
            asJson
                ? JsonSerializer.Serialize(report, AuthJson.Default.AuthReport)
                : $"{path} written, fingerprint {report.Fingerprint}\nCopy it to every other node: "
                    + $"scp -rp {AuthKeyRules.DirectoryOf(configPath)} NODE:{Path.GetDirectoryName(configPath)}/"
        );
        return ExitCodes.Success;
    }

    /// <summary>Prints where the key is, whether it can be used, and its fingerprint, but never the key.</summary>
    private static int Show(Terminal terminal, string configPath, bool asJson)
    {
        configPath = AuthKeyRules.KeyedBy(configPath, File.Exists);
        var path = AuthKeyRules.KeyPathOf(configPath);
        AuthReport report;
        try
        {
            report = AuthKeyFile.Describe(path, configPath);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ControlException(
                $"{path} cannot be read: {e.Message}",
                $"run as root, or {AuthKeyRules.MissingRemedy}",
                ExitCodes.Failed
            );
        }
        terminal.Out.WriteLine(asJson ? JsonSerializer.Serialize(report, AuthJson.Default.AuthReport) : Text(report));
        foreach (var problem in report.Problems)
            terminal.Error.WriteLine($"drcm: {problem}");
        return report.Usable ? ExitCodes.Success : ExitCodes.Failed;
    }

    private static string Text(AuthReport report) =>
        $"path         {report.Path}\nmode         {report.Mode}\nbytes        {report.Bytes}\n"
        + $"fingerprint  {report.Fingerprint}";
}
