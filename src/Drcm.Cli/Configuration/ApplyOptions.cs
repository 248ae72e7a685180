using Drcm.Cli.Shell.Acting;

namespace Drcm.Cli.Configuration;

/// <summary>Options of the commands that bring a configuration into force.</summary>
/// <param name="alwaysAsks">The command asks before each change.</param>
internal sealed class ApplyOptions(bool alwaysAsks = false)
{
    private readonly Option<bool> _json = CommonOptions.Json();
    private readonly Option<bool> _yes = new("--yes")
    {
        Description = alwaysAsks
            ? "do not ask"
            : "do not ask, even if a node leaves, resources will run nowhere or a node lacks something for them",
    };
    private readonly Option<bool> _dryRun = OperatorAction.DryRun();
    private readonly Option<bool> _wait = Waiting.Option();

    private readonly Option<bool> _withFiles = new("--with-files")
    {
        Description = "first copy the scripts and crontab templates below /etc/drcm that the file names to all nodes",
    };

    /// <param name="mayCopy">The command has <c>--with-files</c>.</param>
    public Command AddTo(Command command, bool mayCopy = false)
    {
        if (mayCopy)
            command.Options.Add(_withFiles);
        foreach (var option in new Option[] { _dryRun, _wait, _json, _yes })
            command.Options.Add(option);
        return command;
    }

    public Choices Of(ParseResult parsed) =>
        new(parsed.GetValue(_dryRun), parsed.GetValue(_wait), parsed.GetValue(_json), parsed.GetValue(_yes))
        {
            WithFiles = parsed.GetValue(_withFiles),
            Config = parsed.GetValue<string>("--config")
                ?? (
                    (parsed.GetValue<string>("--socket") ?? parsed.GetValue<string>("--run-dir")) is null
                        ? CommonOptions.DefaultConfig
                        : null
                ),
        };

    /// <summary>What the user has chosen.</summary>
    public readonly record struct Choices(bool IsDryRun, bool Waits, bool AsJson, bool IsSure)
    {
        public bool WithFiles { get; init; }

        /// <summary>The cm.cfg of the daemon that is asked; null: only its socket is known.</summary>
        public string? Config { get; init; }

        /// <summary>The file from which a command has made the new one; null: the user has brought it. If it is set,
        /// the command asks once, after it has shown everything.</summary>
        public FileInForce? Basis { get; init; }

        /// <summary>Sentences before that question.</summary>
        public string Warning { get; init; } = "";

        /// <summary>Gets a new status after all questions, and throws if the file may not be applied.</summary>
        public Func<ClusterStatus, Task>? Prepare { get; init; }
    }
}
