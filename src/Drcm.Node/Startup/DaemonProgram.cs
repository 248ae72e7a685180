using Drcm.Node.Service.Commands;
using Drcm.Node.Spool.Identity;
using Microsoft.Extensions.Hosting.Systemd;

namespace Drcm.Node.Startup;

/// <summary><c>drcmd</c> without a subcommand: the daemon.</summary>
internal static class DaemonProgram
{
    private static readonly TimeSpan RestartPace = TimeSpan.FromSeconds(5);

    public static async Task<int> RunAsync(string[] words)
    {
        DaemonArguments? arguments = null;
        try
        {
            arguments = DaemonArguments.Parse(words);
            if (arguments.WantsHelp)
            {
                await Console.Out.WriteLineAsync(DaemonArguments.Usage);
                return 0;
            }
            if (arguments.WantsVersion)
            {
                await Console.Out.WriteLineAsync($"drcmd {ProductVersion.Text}");
                return 0;
            }
            return await DaemonHost.RunAsync(arguments);
        }
        catch (StartupException e)
        {
            await Console.Error.WriteLineAsync($"drcmd: error: {e.Message}");
            if (!SystemdHelpers.IsSystemdService())
                return 1;
            // A new host is no node, like one that was removed.
            if (e.InnerException is FileNotFoundException && !Path.Exists(arguments?.ConfigFile))
                return Dismissal.ExitCode;
            // systemd restarts the daemon at once, which is right after a crash. A daemon that cannot start needs a
            // person, or space on a disk, so it waits before it ends.
            await Task.Delay(RestartPace);
            return 1;
        }
    }
}
