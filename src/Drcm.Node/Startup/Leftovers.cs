using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Addresses;
using Drcm.Node.Resources.Announcements;
using Drcm.Node.Resources.Crontabs;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Safety;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Startup;

/// <summary>Stops what earlier runs of the daemon left on this node, before a new run or instead of one. Stops need no
/// lease. The caller holds the lock of the run directory, so no other daemon is running.</summary>
internal sealed partial class Leftovers
{
    private readonly ClusterDefinition _definition;
    private readonly RunTableFile _runTable;
    private readonly ActionExecutor _actions;
    private readonly CrontabPlace _crontabs;
    private readonly ILogger _logger;
    private readonly bool _isSameBoot;

    public Leftovers(NodeIdentity identity, ILoggerFactory loggers)
    {
        _definition = identity.Definition;
        _runTable = new RunTableFile(identity.Local.RunDir, identity.BootId, identity.Id);
        _isSameBoot = _runTable.IsSameBoot;
        // Leftovers are only stopped, so no neighbours are asked and no lease is needed.
        var addresses = new AddressHolder(new NeighbourProbe())
        {
            LinksOf = new InterfaceRecord(identity.Local.RunDir, _isSameBoot).Of,
        };
        _actions = ResourcesAssembly.Actions(
            identity,
            new StartedGroups(identity.Local.RunDir, _isSameBoot),
            addresses,
            _ => null,
            new ResourceLogs(identity.Local, TimeProvider.System),
            loggers,
            safety: new DataSafety(identity.Local.SpoolDir)
        );
        _crontabs = ResourcesAssembly.Crontabs(identity, loggers);
        _logger = loggers.CreateLogger<Leftovers>();
    }

    /// <summary>A power cut ends addresses and processes, but leaves installed crontabs. After a boot this node owns
    /// nothing yet, so they are removed before cron reads them (O21). A file that drcm has not written waits for the
    /// configuration in force, which may lack its row.</summary>
    public Task SweepCrontabsAsync()
    {
        _crontabs.CloseKept();
        return _isSameBoot
            ? Task.CompletedTask
            : Task.WhenAll(
                _definition.Resources.OfType<CrontabDefinition>().Where(_crontabs.MayBeOwn).Select(SweepAsync)
            );
    }

    /// <summary>A daemon that cannot start cannot keep a lease. So exclusive resources are stopped, and a backup node
    /// that takes them over is their only owner. All other resources continue to run.</summary>
    public async Task ReleaseAsync()
    {
        var entries = _runTable.Read().Entries;
        var exclusive = entries.Where(e => Started(e) is { IsExclusive: true }).ToArray();
        if (exclusive.Length == 0)
            return;
        var released = await Task.WhenAll(exclusive.Select(ReleaseAsync));
        var gone = exclusive.Where((_, i) => released[i]).ToHashSet();
        _runTable.Write(new RunTable([.. entries.Where(e => !gone.Contains(e))]));
    }

    /// <summary>The definition with which the resource was started, because cm.cfg may have changed since; null:
    /// unknown.</summary>
    private ResourceDefinition? Started(RunEntry entry) =>
        entry.Definition ?? _definition.Resources.FirstOrDefault(r => r.Id == entry.Slot.Resource);

    private async Task SweepAsync(CrontabDefinition crontab)
    {
        var slot = new SlotId(crontab.Id, default);
        if (
            (await RunAsync(ActionKind.Look, crontab, slot, "was it left by an earlier boot")).Outcome
            != ActionOutcome.Succeeded
        )
            return;
        var result = await RunAsync(ActionKind.Stop, crontab, slot, "an earlier boot left it");
        if (result.Outcome == ActionOutcome.Succeeded)
            LogSwept(crontab.Id);
        else
            LogNotSwept(crontab.Id, result.Detail);
    }

    private async Task<bool> ReleaseAsync(RunEntry entry)
    {
        var resource = Started(entry)!;
        var result = await RunAsync(ActionKind.Stop, resource, entry.Slot, "the daemon cannot start");
        if (result.Outcome == ActionOutcome.Succeeded)
            LogReleased(resource.Id);
        else
            LogNotReleased(resource.Id, result.Detail);
        return result.Outcome == ActionOutcome.Succeeded;
    }

    private Task<ActionResult> RunAsync(ActionKind kind, ResourceDefinition resource, SlotId slot, string reason) =>
        _actions.RunAsync(
            new ActionRequest(0, kind, resource, slot, LogIndex.None, reason) { IsAlone = resource.IsExclusive },
            CancellationToken.None
        );

    [LoggerMessage(2010, LogLevel.Information, "removed {Resource}: an earlier boot left it")]
    private partial void LogSwept(ResourceId resource);

    [LoggerMessage(
        2011,
        LogLevel.Error,
        "could not remove {Resource}, which an earlier boot left: {Reason}; remove it by hand"
    )]
    private partial void LogNotSwept(ResourceId resource, string reason);

    [LoggerMessage(2012, LogLevel.Warning, "released {Resource}: the daemon cannot start")]
    private partial void LogReleased(ResourceId resource);

    [LoggerMessage(
        2013,
        LogLevel.Critical,
        "could not release {Resource}, and the daemon cannot start: {Reason}; stop it by hand before another "
            + "node takes it over"
    )]
    private partial void LogNotReleased(ResourceId resource, string reason);
}
