using Drcm.Node.Scripts;
using Drcm.Node.Scripts.Native;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration;

namespace Drcm.Node.Postgres;

/// <summary>A server that somebody else has started: the distribution at boot, or an administrator. It does not read drcm's settings, so
/// drcm stops it and starts it again.</summary>
internal sealed class ForeignServer(CopySite site, DatabaseServer server, MaintenanceHold hold)
{
    private static readonly TimeSpan UnitPatience = TimeSpan.FromSeconds(20);

    /// <exception cref="OperationCanceledException">It may still run.</exception>
    public async Task EndAsync(CancellationToken cancellationToken)
    {
        if (server.Running is not { } running || running.IsOwn(site.Files)) return;
        hold.RefuseChange();
        new FormerServer(site).Note(running);
        if (running.Unit() is { } unit) await MaskAsync(unit, cancellationToken);
        await ShortenStopAsync(running, cancellationToken);
        await server.StopAsync(cancellationToken);
    }

    /// <summary>Otherwise the distribution would start the server at the next boot, and after updates.</summary>
    private async Task MaskAsync(string unit, CancellationToken cancellationToken)
    {
        var result = await new ScriptRunner().RunAsync(
            new ScriptCall
            {
                Resource = default,
                Action = ScriptAction.Stop,
                Context = new ScriptContext(default, LogIndex.None, ""),
                Words = ["systemctl", "mask", "--", unit],
                Timeout = UnitPatience,
            },
            cancellationToken);
        site.Notice(result.Succeeded
            ? $"{site.Database}: only drcm starts PostgreSQL from now on, so {unit} is masked; 'systemctl unmask {unit}' undoes that"
            : $"{site.Database}: {unit} cannot be masked, and may start PostgreSQL at boot: {result.Summary}");
    }

    /// <summary>The last checkpoint of a server takes the shorter the newer the one before it is. Clients are served meanwhile.</summary>
    private async Task ShortenStopAsync(Postmaster running, CancellationToken cancellationToken)
    {
        if (!running.IsPrimary) return;
        try
        {
            await using var session = await DatabaseSession.OpenAsync(running, site.Files.Owner, cancellationToken);
            _ = await session.AskAsync("checkpoint", cancellationToken);
        }
        catch (DatabaseException e)
        {
            site.Notice($"{site.Database}: no checkpoint before the restart: {e.Message}");
        }
    }
}
