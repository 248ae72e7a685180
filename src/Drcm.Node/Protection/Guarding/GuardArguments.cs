using Drcm.StateMachine;

namespace Drcm.Node.Protection.Guarding;

/// <summary>The command line of <c>drcmd guard</c>.</summary>
internal sealed record GuardArguments(string RunDir, bool Stays)
{
    public const string Usage = """
        Usage: drcmd guard [--run-dir DIR] [--stay]

        Releases the exclusive resources of this host if drcmd is killed, frozen or hung when its lease ends. A daemon starts its own guard,
        unless its environment has DRCM_GUARD=external; then the guard has its own unit.

          --run-dir DIR      run directory of the daemon (default /var/run/drcm)
          --stay             continue when the daemon ends
          --help             print this and exit
        """;

    private const string Remedy = "drcmd guard --help lists the options";

    /// <returns>Null: help was asked for.</returns>
    /// <exception cref="StartupException">An unknown option, or one without its value.</exception>
    public static GuardArguments? Parse(string[] words)
    {
        var arguments = new GuardArguments("/var/run/drcm", Stays: false);
        var options = new OptionWords(words, message => new StartupException(message, Remedy));
        while (options.Next())
        {
            if (options.Name is "--help" or "-h")
                return null;
            arguments = options.Name switch
            {
                "--stay" => arguments with { Stays = true },
                "--run-dir" => arguments with { RunDir = Path.GetFullPath(options.Value()) },
                _ => throw new StartupException($"unknown option {options.Name}", Remedy),
            };
        }
        return arguments;
    }
}
