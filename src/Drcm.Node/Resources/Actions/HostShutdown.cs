using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Actions;

/// <summary>Whether the host is shutting down, and not only the daemon. Then nothing continues here, whatever
/// <c>keep_services</c> says.</summary>
/// <param name="isSystemd">systemd is the running init.</param>
/// <param name="run">Runs a command, and returns its output; empty if it cannot run.</param>
internal sealed class HostShutdown(bool isSystemd, Func<ImmutableArray<string>, Task<string>> run)
{
    /// <summary>Both commands answer within milliseconds. The handover waits for them.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    public static HostShutdown Of(NodeId self)
    {
        var runner = new ScriptRunner();
        var context = new ScriptContext(self, LogIndex.None, "asks whether the host shuts down");
        return new HostShutdown(Directory.Exists("/run/systemd/system"), async words => (
                await runner.RunAsync(
                    new ScriptCall
                    {
                        Resource = default,
                        Action = ScriptAction.Status,
                        Context = context,
                        Words = words,
                        Timeout = Timeout,
                    },
                    CancellationToken.None
                )
            ).Output);
    }

    public async Task<bool> HasBegunAsync() =>
        isSystemd
            ? (await run(["systemctl", "is-system-running"])).Trim() == "stopping"
            // The former and the present runlevel. 0 and 6 halt and reboot the host.
            : (await run(["runlevel"])).Trim().Split(' ') is [_, "0" or "6"];
}
