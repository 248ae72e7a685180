using System.Diagnostics;
using System.Runtime.InteropServices;
using Drcm.Cli.Configuration;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Views.Protocol.Joining;

namespace Drcm.Cli.Changing.Joining;

/// <summary>The steps of a join on the new host. The cluster changes last, when the new daemon runs. Until then, this
/// host alone can undo everything.</summary>
internal sealed class Join(Terminal terminal, InvitingNode inviting, NewHost host, NewNode node)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>The cluster may have added the node. Its daemon must then continue, because it may be a voter.
    /// </summary>
    private bool _mayBeAdded;

    /// <exception cref="ControlException">The host has not joined, or that is unknown.</exception>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        await host.CheckAsync(cancellationToken);
        terminal.ComplainIfThere("Asking the cluster for its configuration...");
        var answer = await inviting.AskAsync(GuestStep.Fetch, node, cancellationToken);
        var (offer, offeredAt) = (answer.Offer ?? throw Refused(answer), Stopwatch.GetTimestamp());
        var file = CmConfigReader.Read(offer.File);
        var here = file.Definition?.Nodes.FirstOrDefault(n => n.Id.Value == offer.Node)
            ?? throw new ControlException(
                "this drcm cannot read the cluster's cm.cfg",
                "install the release of the cluster",
                ExitCodes.Failed
            );
        if (node.IsBehindNat && !here.IsBehindNat && file.Local.BindToKeepAliveIp)
        {
            throw new ControlException(
                $"this host has no address {node.Address}",
                offer.IsListed
                    ? $"if it is behind NAT, add behind_nat = 1 to {offer.Node} with drcm config edit on a node"
                    : "if it is behind NAT, upgrade drcm on all nodes first",
                ExitCodes.Usage
            );
        }
        if (offer.IsListed)
            NewHost.RequireNoCopies(offer.Node, file);
        CheckRoundTrip(file.Definition!.Timing, here.IsVoter);
        host.Confirm("node join", file, ReplacedData.Of(file.Definition!, here, new LinuxHost()));
        host.Agreed = [.. ReplacedData.Databases(file.Definition!, here)];
        if (Stopwatch.GetElapsedTime(offeredAt).TotalMilliseconds > offer.RemainingMs)
            throw new ControlException("the token has expired meanwhile", "run drcm node invite", ExitCodes.Failed);

        var own = new OwnNode(terminal, offer.Node, file, offer.Applied);
        var copies = await EnterAsync(offer, own, cancellationToken);
        foreach (var line in copies.Written())
            terminal.Out.WriteLine(line);
        foreach (var line in copies.LeftOut)
            terminal.Error.WriteLine(line);
        own.PrintFindings(host);
        terminal.Out.WriteLine($"{offer.Node} has joined the cluster{(here.IsWitness ? " as a witness" : "")}.");
        if (here is { IsWitness: false, HomeResources: [], Backups: [] } && !file.Definition!.Resources.IsEmpty)
            terminal.Out.WriteLine($"No resource may run on {offer.Node} yet; drcm config edit changes that.");
        terminal.ComplainIfThere($"Waiting until {offer.Node} is up{(here.IsVoter ? " and votes" : "")}...");
        if (!await own.UntilSettledAsync(cancellationToken))
            throw new ControlException($"{offer.Node} does not vote yet", "see drcm status", ExitCodes.Unavailable);
        await own.PrintSurvivalAsync(cancellationToken);
        return ExitCodes.Success;
    }

    private static ControlException Refused(GuestAnswer answer) =>
        new($"refused: {answer.Refusal}", "", ExitCodes.Failed);

    /// <summary>Refuses a voter that the log could not reach, while the cluster can still change its timing.</summary>
    private void CheckRoundTrip(TimingDefinition timing, bool isVoter)
    {
        if (inviting.RoundTrip is not { } trip || trip.Fits(timing))
            return;
        var what = $"round trip to the cluster takes {(long)trip.Time.TotalMilliseconds} ms";
        if (isVoter && trip.IsTooLong(timing))
        {
            throw new ControlException(
                $"the {what}, which is too long for its timing; nothing was changed",
                $"{trip.Remedy(timing)}, and invite this host again",
                ExitCodes.Unavailable
            );
        }
        terminal.Error.WriteLine($"The {what}, which is long for its timing; {trip.Remedy(timing)}.");
    }

    private async Task<FileCopies> EnterAsync(JoinOffer offer, OwnNode own, CancellationToken cancellationToken)
    {
        // A lost terminal must not leave a daemon that belongs to no cluster.
        using var hangup = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal => signal.Cancel = true);
        try
        {
            terminal.ComplainIfThere("Starting drcm on this host...");
            var copies = host.Start(offer.Node, offer.File, offer.FileMode, offer.Key, offer.Files);
            await own.UntilRunsAsync(host.Service, cancellationToken);
            terminal.ComplainIfThere($"Adding {offer.Node} to the cluster...");
            await AddAsync(own, cancellationToken);
            return new FileCopies([.. offer.LeftOut, .. copies]);
        }
        catch
        {
            if (!_mayBeAdded)
                host.Undo();
            else
                terminal.Error.WriteLine("drcm stays on this host; drcm status shows whether it has joined.");
            throw;
        }
    }

    /// <summary>If the answer is lost, this host's own daemon knows the result, or the node repeats it.</summary>
    private async Task AddAsync(OwnNode own, CancellationToken cancellationToken)
    {
        _mayBeAdded = true;
        var began = Stopwatch.GetTimestamp();
        while (true)
        {
            ControlException failure;
            var isFinal = true;
            try
            {
                var answer = await inviting.AskAsync(GuestStep.Add, node, cancellationToken);
                if (answer.Refusal is null)
                    return;
                failure = Refused(answer);
            }
            catch (ControlException e)
            {
                (failure, isFinal) = (e, Stopwatch.GetElapsedTime(began) > InvitingNode.AnswerTimeout);
            }
            var isUp = await own.IsUpAsync(cancellationToken);
            if (isUp == true)
                return;
            if (isFinal)
            {
                _mayBeAdded = isUp is null;
                throw failure;
            }
            await Task.Delay(Pause, cancellationToken);
        }
    }
}
