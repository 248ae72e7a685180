using Drcm.Cli.Shell.Acting;

namespace Drcm.Cli.Changing;

/// <summary><c>drcm cluster stop</c> and <c>start</c>. The daemons keep running.</summary>
internal static class ClusterStopCommands
{
    public static Command Stop() =>
        Create(
            "stop",
            "stop all resources in order, so that the hosts can be shut down; that lasts through reboots",
            new ClusterStopRequest()
        );

    public static Command Start() =>
        Create("start", "start the resources that drcm cluster stop has stopped", new ClusterStartRequest());

    /// <summary>It waits by default, because the next thing that an operator does is to switch hosts off.</summary>
    private static Command Create(string name, string explanation, ControlRequest request)
    {
        var command = new Command(name, explanation).Moving(_ => request);
        command.Options.OfType<Option<bool>>().Single(o => o.Name == "--wait").DefaultValueFactory = _ => true;
        return command;
    }
}
