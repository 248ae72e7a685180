using System.ComponentModel;
using System.Diagnostics;
using Drcm.Cli.Shell.Programs;

namespace Drcm.Cli.Changing.Joining;

/// <summary>Starts drcm on this host, with systemd or with its init script. Its methods throw
/// <see cref="ControlException"/>.</summary>
internal sealed class DaemonService
{
    private const string InitScript = "/etc/init.d/drcm";

    /// <summary>Longer than the unit may take to start or to stop.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private readonly bool _hasSystemd = Directory.Exists("/run/systemd/system");
    private bool _wasEnabled;

    /// <summary>What the operator still has to do; null: nothing.</summary>
    public string? Advice =>
        _hasSystemd ? null : "To start drcm at boot, run update-rc.d drcm defaults, or chkconfig drcm on.";

    /// <summary>Where the reason is if the daemon does not run.</summary>
    public string Remedy => _hasSystemd ? "see journalctl -u drcm" : "see drcm.log in /var/log/drcm";

    /// <summary>systemd runs the daemon, even if that does not answer.</summary>
    public bool IsActive => _hasSystemd && Run("systemctl", "is-active", "--quiet", "drcm").Exit == 0;

    /// <summary>The daemon does not answer, but may use its spool. A start would only join the one under way, which
    /// fails if it has found no cm.cfg.</summary>
    public bool IsStartingOrStopping =>
        _hasSystemd && Run("systemctl", "is-active", "drcm").Output.Trim() is "activating" or "deactivating";

    public void CheckInstalled()
    {
        if (_hasSystemd || File.Exists(InitScript))
            return;
        throw new ControlException(
            $"this host has neither systemd nor {InitScript}, so drcm cannot be started",
            "install the package; in a container, mount cm.cfg and the key instead",
            ExitCodes.Failed
        );
    }

    public void Start()
    {
        if (_hasSystemd)
            _wasEnabled = Run("systemctl", "is-enabled", "--quiet", "drcm").Exit == 0;
        Must(_hasSystemd ? ["systemctl", "enable", "--now", "--quiet", "drcm"] : [InitScript, "start"]);
    }

    /// <summary>Undoes <see cref="Start"/>.</summary>
    public void Stop() =>
        Must(
            !_hasSystemd ? [InitScript, "stop"]
            : _wasEnabled ? ["systemctl", "stop", "drcm"]
            : ["systemctl", "disable", "--now", "--quiet", "drcm"]
        );

    private static ProgramRun Run(params string[] words)
    {
        try
        {
            return ProgramRun.ToEnd(new ProcessStartInfo(words[0], words[1..]), Timeout);
        }
        catch (Win32Exception e)
        {
            return new ProgramRun(null, "", e.Message);
        }
    }

    private void Must(string[] words)
    {
        var run = Run(words);
        if (run.Exit == 0)
            return;
        var said = (run.Errors + run.Output).Split('\n')[0].TrimEnd('.');
        throw new ControlException(
            $"{string.Join(' ', words)} has failed{(said.Length > 0 ? $": {said}" : "")}",
            Remedy,
            ExitCodes.Failed
        );
    }
}
