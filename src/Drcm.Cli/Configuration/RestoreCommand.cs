using Drcm.Node.Host.Files;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Reading;

namespace Drcm.Cli.Configuration;

/// <summary><c>drcm config restore</c>: undoes an edit of this node's cm.cfg that nobody has applied.</summary>
internal static class RestoreCommand
{
    public static Command Create()
    {
        var config = CommonOptions.Config();
        var command = new Command(
            "restore",
            "replace this node's edited cm.cfg with the configuration in force; the edited one is kept as cm.cfg.edited"
        )
        {
            config,
        };
        command.SetBody(parsed => Run(parsed.Terminal, parsed.GetRequiredValue(config)));
        return command;
    }

    private static int Run(Terminal terminal, string config)
    {
        var inForce = VersionFiles.Read(config)[0];
        var edited = LimitedFile.Config(config);
        if (edited == inForce.Text)
        {
            terminal.Out.WriteLine($"{config} is the configuration in force already");
            return ExitCodes.Success;
        }
        RefuseWrongHostname(config, edited, inForce.Text);
        var kept = $"{config}.edited";
        try
        {
            File.Copy(config, kept, overwrite: true);
            Close(kept, edited);
            DurableFile.Flush(kept);
            Close(config, inForce.Text);
            // A link stays, and its file is replaced. Owner and group stay, too.
            File.WriteAllText(config, inForce.Text);
            DurableFile.Flush(config);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ControlException(
                $"{config} cannot be replaced: {e.Message}",
                $"run this as root; {kept} has the edited file if it was written",
                ExitCodes.Failed
            );
        }
        terminal.Out.WriteLine($"{config} is configuration {inForce.Index} again; the edited file is {kept}");
        return ExitCodes.Success;
    }

    /// <summary>Only the owner may change a mode, so it is set only if it differs.</summary>
    private static void Close(string path, string text)
    {
        var mode = File.GetUnixFileMode(path);
        if (SecretFiles.ModeFor(text, mode) is var closed && closed != mode)
            File.SetUnixFileMode(path, closed);
    }

    /// <summary>The daemon has kept its former file in that case.</summary>
    private static void RefuseWrongHostname(string config, string edited, string inForce)
    {
        var hostname = LinuxHost.ReadHostname();
        if (CmConfigReader.Read(edited).Definition?.NodeOf(hostname) is not { } self)
            return;
        if (CmConfigReader.Read(inForce).Definition is not { } next || next.NodeOf(hostname) is not null)
            return;
        if (next.Nodes.FirstOrDefault(n => n.Id == self.Id) is not { } wrong)
            return;
        throw new ControlException(
            $"drcmd would not start again: uname -n prints {hostname}, and the configuration in force "
                + $"has {wrong.Hostname}",
            $"{config} stays; correct the hostname of {self.Id} with drcm config apply",
            ExitCodes.Failed
        );
    }
}
