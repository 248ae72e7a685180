using Drcm.Node.Spool.Identity;
using Microsoft.Extensions.Hosting.Systemd;

namespace Drcm.Node.Startup;

/// <summary><c>drcmd</c> without a subcommand: the daemon.</summary>
internal static class DaemonProgram
{
    private static readonly TimeSpan RestartPace = TimeSpan.FromSeconds(5);

    public static async Task<int> RunAsync(string[] words)
    {
        try
        {
            var arguments = DaemonArguments.Parse(words);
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
            // systemd restarts the daemon at once, which is right after a crash. A daemon that cannot start needs a person, or space on a disk, so it waits before it ends.
            if (SystemdHelpers.IsSystemdService()) await Task.Delay(RestartPace);
            return 1;
        }
    }
}
