using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Postgres.Server;

/// <summary>Masks and unmasks the distribution's systemd unit, which would start PostgreSQL at boot and after updates.
/// Only drcm may start the server, or a former primary could return beside the new one.</summary>
internal static class DistributionUnit
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <returns>The name of Debian's unit; null: the cluster is not given as <c>VERSION/NAME</c>, or the host has no
    /// systemd.</returns>
    public static string? Of(PostgresDefinition row) => Of(row.Cluster);

    /// <inheritdoc cref="Of(PostgresDefinition)"/>
    public static string? Of(string cluster) =>
        cluster.Split('/') is [{ Length: > 0 } version, var name] && Directory.Exists("/run/systemd/system")
            ? $"postgresql@{version}-{name}.service"
            : null;

    public static bool IsMasked(string unit) => new FileInfo($"/etc/systemd/system/{unit}").LinkTarget == "/dev/null";

    /// <summary>Unmasks a unit, which must be one that drcm has masked. A failure is only logged.</summary>
    public static Task UnmaskAsync(ReplicaContext context, string unit) =>
        TellSystemdAsync(context, ["systemctl", "unmask", "--", unit], $"{unit} stays masked");

    /// <summary>Runs a command. A failure is only logged, with its consequence.</summary>
    public static async Task TellSystemdAsync(ReplicaContext context, ImmutableArray<string> words, string consequence)
    {
        try
        {
            _ = await DatabasePrograms.RunHereAsync(words, Timeout, CancellationToken.None);
        }
        catch (DatabaseException e)
        {
            context.Notice($"{context.Database}: {consequence}: {e.Message}");
        }
    }

    /// <exception cref="OperationCanceledException">It may not be masked.</exception>
    public static async Task MaskAsync(ReplicaContext context, string unit, CancellationToken cancellationToken)
    {
        if (IsMasked(unit))
            return;
        try
        {
            _ = await DatabasePrograms.RunHereAsync(["systemctl", "mask", "--", unit], Timeout, cancellationToken);
            context.Notice(
                $"{context.Database}: only drcm starts PostgreSQL from now on, so {unit} is masked; "
                    + $"'systemctl unmask {unit}' undoes that"
            );
        }
        catch (DatabaseException e)
        {
            context.Notice(
                $"{context.Database}: {unit} cannot be masked, and may start PostgreSQL at boot: {e.Message}"
            );
        }
    }
}
