using Drcm.Node.Host.Files;
using Drcm.StateMachine.Configuration.Reading;

namespace Drcm.Cli.Shell.Connection;

/// <summary>Options that select the daemon for a command: a socket, a run directory, or a cm.cfg that contains
/// one.</summary>
/// <param name="hasConfig">False: <c>--config</c> has another meaning for the command.</param>
internal sealed class SocketArguments(bool hasConfig = true)
{
    private readonly Option<string> _config = new("--config")
    {
        Description = $"cm.cfg that names the run directory (default {CommonOptions.DefaultConfig})",
        HelpName = "FILE",
    };
    private readonly Option<string> _runDir = new("--run-dir")
    {
        Description = "the daemon's run directory",
        HelpName = "DIR",
    };
    private readonly Option<string> _socket = new("--socket")
    {
        Description = "the daemon's control socket",
        HelpName = "PATH",
    };

    /// <summary>The options, for the help page and the manual page that describe them once.</summary>
    public static IEnumerable<Option> Common
    {
        get
        {
            var sample = new SocketArguments();
            return [sample._config, sample._runDir, sample._socket];
        }
    }

    /// <summary>False for an option that has the name of a common one, but a meaning of its own.</summary>
    public static bool IsCommon(Option option) =>
        Common.Any(common => (common.Name, common.Description) == (option.Name, option.Description));

    public void AddTo(Command command)
    {
        if (hasConfig)
            command.Options.Add(_config);
        command.Options.Add(_runDir);
        command.Options.Add(_socket);
    }

    /// <exception cref="ControlException">The named cm.cfg cannot be read.</exception>
    public ControlClient Client(ParseResult parsed) => parsed.Connect(SocketPath(parsed));

    private string SocketPath(ParseResult parsed) =>
        parsed.GetValue(_socket)
        ?? Path.Combine(
            parsed.GetValue(_runDir) ?? RunDirOf(hasConfig ? parsed.GetValue(_config) : null),
            ControlProtocol.SocketName
        );

    private static string RunDirOf(string? config)
    {
        var path = config ?? CommonOptions.DefaultConfig;
        try
        {
            return CmConfigReader.Read(LimitedFile.Config(path)).Local.RunDir;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (config is null)
                return ConfigDefaults.RunDir;
            throw new ControlException(
                $"{config} cannot be read: {e.Message}",
                "name a readable cm.cfg, or use --socket",
                ExitCodes.Usage
            );
        }
    }
}
