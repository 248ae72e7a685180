using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Announcements;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Addresses;

/// <param name="takeRemoval">Returns the interface from which somebody has removed the address since the last
/// call.</param>
internal sealed class AddressWork(
    IpAddressDefinition ip,
    AddressHolder holder,
    AddressAnnouncer announcer,
    Func<IpAddressDefinition, string?> takeRemoval
) : ResourceWork(ip)
{
    public override Task<ProbeResult> ProbeAsync() => holder.ProbeAsync(ip);

    public override void Prepare()
    {
        if (BuiltInScript.Is(ip))
            _ = holder.PrepareAsync(ip);
    }

    public override async Task<WorkStep> ActAsync(
        ScriptAction action,
        LogIndex token,
        CancellationToken cancellationToken
    )
    {
        if (!BuiltInScript.Is(ip))
            return WorkStep.ByScript(action == ScriptAction.Stop ? await holder.AsNamedNowAsync(ip) : ip);
        return action == ScriptAction.Start
            ? await holder.StartAsync(ip, cancellationToken)
            : new WorkStep(await holder.StopAsync(ip));
    }

    /// <summary>Restores the routes that a script has removed with the address, before the stop is reported.</summary>
    public override async Task<string?> WhyNotGoneAsync(CancellationToken cancellationToken)
    {
        if (!BuiltInScript.Is(ip))
            await holder.RestoreRoutesAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return null;
    }

    /// <summary>The announcer skips those addresses of the row that are not on this host.</summary>
    public override async Task<string?> AnnounceAsync(CancellationToken cancellationToken)
    {
        var results = await Task.WhenAll(ip.Choices().Select(one => announcer.AnnounceAsync(one, cancellationToken)));
        return results.Select(result => result.Warning).FirstOrDefault(warning => warning is not null);
    }

    /// <summary>An address that was removed and is back must be announced to the neighbours again. A custom script may
    /// have removed it itself, so only the built-in script is judged by this.</summary>
    public override string? WhyRemoved(ProbeResult seen)
    {
        var (device, isAbsent) = (takeRemoval(ip), seen.State == ProbeState.Absent);
        // The address may be on its interface, and a provider sends it elsewhere.
        if (isAbsent && device is null && ip.Probe == ProbeKind.Script && seen.Why.Length > 0)
            return seen.Why;
        if (isAbsent)
            device ??= ip.Devices.FirstOrDefault();
        return device is not null && (isAbsent || (seen.State == ProbeState.Active && BuiltInScript.Is(ip)))
            ? $"{holder.AddressOf(ip)} was removed from {device}, not by drcm{NetworkPrograms.Hint(device)}"
            : null;
    }
}
