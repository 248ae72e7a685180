using Drcm.StateMachine.Configuration.HostChecks.Drbd;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Cli.Replicas.Drbd;

/// <summary>One run of <c>drcm drbd init</c>. The daemons of both nodes check their disks and create the DRBD resource.
/// Then the first node makes the file system, and DRBD synchronises the second node.</summary>
internal sealed class DrbdInit(Terminal terminal, ControlClient client, DrbdSetup requested)
{
    /// <summary>How often a request is sent to a node that does not answer, before the command fails.</summary>
    private const int AttemptsMax = 12;

    private const string MountScript = "/etc/drcm/resources/nfs.sh";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly string _runId = Guid.NewGuid().ToString("N");

    /// <summary>Checks both hosts, and chooses a free minor number and port. Changes nothing.</summary>
    /// <returns>The completed setup, and the plan as text for the operator.</returns>
    /// <exception cref="ControlException">A host has a problem, or the versions of DRBD differ.</exception>
    public async Task<(DrbdSetup Setup, ImmutableArray<string> Lines)> PlanAsync(CancellationToken cancellationToken)
    {
        var hosts = await Task.WhenAll(
            requested.Hosts.Select(h => SendStepAsync(h.Node, DiskStep.Look, requested, cancellationToken))
        );
        string[] problems = [.. hosts.Where(h => h.Problem.Length > 0).Select(h => $"{h.Node}: {h.Problem}")];
        if (problems.Length == 0 && hosts[0].Version != hosts[1].Version)
            problems =
            [
                $"{hosts[0].Node} has DRBD {hosts[0].Version}, and {hosts[1].Node} has DRBD {hosts[1].Version}; "
                    + "install the same version",
            ];
        if (problems.Length > 0)
            throw new ControlException($"refused: {string.Join("\ndrcm: refused: ", problems)}", "", ExitCodes.Failed);
        var (minor, port) = DrbdSetup.Free(hosts.SelectMany(h => h.Minors), hosts.SelectMany(h => h.Ports));
        var setup = requested with
        {
            Version = hosts[0].Version,
            Minor = minor,
            Port = port,
            Hosts = [.. requested.Hosts.Zip(hosts, (a, h) => a with { Hostname = h.Hostname, Address = h.Address })],
        };
        return (setup, [.. PlanLines(setup, hosts)]);
    }

    /// <summary>Creates the resource and its file system, and waits for the first synchronisation.</summary>
    /// <exception cref="ControlException">A step failed. If nothing was written to the disk yet, both hosts are as
    /// before.</exception>
    public async Task RunAsync(DrbdSetup setup, CancellationToken cancellationToken)
    {
        var (first, second) = (setup.Hosts[0].Node, setup.Hosts[1].Node);
        terminal.Out.WriteLine($"{first} and {second} create {setup.Name}.");
        await RunOrUndoAsync(
            () =>
                Task.WhenAll(
                    setup.Hosts.Select(h => CompleteStepAsync(h.Node, DiskStep.Create, setup, cancellationToken))
                ),
            setup
        );
        terminal.Out.WriteLine($"{first} makes an {setup.Type} file system on it.");
        await RunOrUndoAsync(() => CompleteStepAsync(first, DiskStep.Begin, setup, cancellationToken), setup);
        terminal.Out.WriteLine($"DRBD copies the disk to {second}. Ctrl+C ends only this display.");
        await ShowProgressAsync(second, setup, cancellationToken);
        terminal.Out.WriteLine($"{setup.Name} is the same on {first} and {second}.");
        if ((await client.StatusAsync(cancellationToken)).Disks.All(d => d.Disk != setup.Name))
            terminal.Out.WriteLine(ConfigurationHint(setup));
    }

    private static IEnumerable<string> PlanLines(DrbdSetup setup, DiskHost[] hosts)
    {
        var (one, other) = (setup.Hosts[0], setup.Hosts[1]);
        yield return $"{setup.Name} keeps {DatabaseFindings.Size(hosts.Min(h => h.Bytes))} the same on "
            + $"{one.Disk} of {one.Node} and {other.Disk} of {other.Node}.";
        yield return "Both disks are overwritten. wipefs finds no data on them, but anything that it does not "
            + "recognise is lost.";
        yield return $"{one.Node} gets an {setup.Type} file system on it, and DRBD copies the whole "
            + $"disk to {other.Node}.";
        yield return $"DRBD uses TCP port {setup.Port} between {one.Address} and {other.Address}; "
            + "a firewall has to let it pass.";
        yield return $"Both hosts start DRBD at boot, and get {setup.File}:";
        yield return setup.Text.TrimEnd();
    }

    private static string ConfigurationHint(DrbdSetup setup) =>
        $"""
            To use it, write into cm.cfg, and run drcm config apply:
              [CM_FILESYSTEMS]
              data, {DiskSource.NameOf(setup.Name)}, /srv/data, {MountScript} --type {setup.Type} {DiskSource.KillUsers}
            with node_filesystems = data for {setup.Hosts[0].Node}, and node_backup_filesystems = {setup.Hosts[
                0
            ].Node}:data for {setup.Hosts[1].Node}.
            {DiskSource.KillUsers} ends other processes on the disk when it has to move, such as a shell.
            """;

    /// <summary>Runs a step, and has both hosts undo the setup if the step fails. A host undoes only a resource that
    /// nobody has written to yet.</summary>
    private async Task RunOrUndoAsync(Func<Task> work, DrbdSetup setup)
    {
        try
        {
            await work();
        }
        catch (ControlException first)
        {
            try
            {
                // A host that cannot be asked must not keep its peer from undoing its part.
                await Task.WhenAll(
                    setup.Hosts.Select(h => CompleteStepAsync(h.Node, DiskStep.Undo, setup, CancellationToken.None))
                );
            }
            catch (ControlException undo)
            {
                var both = $"{first.Text}\ndrcm: the setup could not be undone: {undo.Message}";
                throw new ControlException(both, undo.Remedy, undo.Code);
            }
            throw;
        }
    }

    private async Task CompleteStepAsync(
        string node,
        DiskStep step,
        DrbdSetup setup,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            var answer = await SendStepAsync(node, step, setup, cancellationToken);
            if (answer.Problem.Length > 0)
                throw new ControlException($"{node}: {answer.Problem}", "", ExitCodes.Failed);
            if (answer.IsDone)
                return;
            await Task.Delay(PollInterval, cancellationToken);
        }
    }

    private async Task ShowProgressAsync(string node, DrbdSetup setup, CancellationToken cancellationToken)
    {
        DiskHost answer;
        while ((answer = await SendStepAsync(node, DiskStep.Progress, setup, cancellationToken)) is { IsDone: false })
        {
            if (!terminal.IsOutputRedirected)
                terminal.Out.Write($"\r\e[K{node} {ProgressBar.Of(answer.Synchronised)}");
            await Task.Delay(PollInterval, cancellationToken);
        }
        if (!terminal.IsOutputRedirected)
            terminal.Out.Write("\r\e[K");
        if (answer.Problem.Length == 0)
            return;
        throw new ControlException(
            $"{node}: {answer.Problem}",
            $"{setup.Name} is made; drbdadm status {setup.Name} shows whether its second copy is complete",
            ExitCodes.Failed
        );
    }

    /// <summary>Sends a step to a node. Except for the initial check, it retries if the node does not answer. That is
    /// safe: a node carries out each step of a run only once.</summary>
    private async Task<DiskHost> SendStepAsync(
        string node,
        DiskStep step,
        DrbdSetup setup,
        CancellationToken cancellationToken
    )
    {
        for (var attempt = 1; ; attempt++)
        {
            var answer = await client.InitDiskAsync(node, new DiskOrder(_runId, step, setup), cancellationToken);
            if (!answer.IsSilent || step == DiskStep.Look || attempt == AttemptsMax)
                return answer;
            await Task.Delay(PollInterval, cancellationToken);
        }
    }
}
