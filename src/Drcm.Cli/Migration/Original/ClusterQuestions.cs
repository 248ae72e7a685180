using System.Diagnostics;
using System.Text.Json;
using Drcm.Cli.Configuration;
using Drcm.Cli.Shell.Programs;

namespace Drcm.Cli.Migration.Original;

/// <summary>Asks the daemon of this host. If none runs here, asks all other nodes over the log's port, as the
/// original's client did. So a node whose daemon was stopped can still show the cluster.</summary>
internal sealed class ClusterQuestions(ServerArguments arguments, TextWriter errors)
{
    /// <summary>All nodes are asked at the same time, each for at most 10 s.</summary>
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(20);

    /// <returns>The view, and whether any daemon answered. If none did, all nodes of the configuration are shown as
    /// down.</returns>
    /// <exception cref="ControlException">There is no configuration, or this user may not ask any node.</exception>
    public async Task<(ClusterView View, bool IsAnswered)> ViewAsync(CancellationToken cancellationToken)
    {
        if (!ConfigFiles.TryRead(arguments.ConfigFile, out var file, out var problem))
            throw new ControlException(problem, "", ExitCodes.Failed);
        if (file.Definition is not { } definition)
            throw new ControlException(
                $"{arguments.ConfigFile} has errors",
                $"see {ServerProgram.Name} --check-config",
                ExitCodes.Failed
            );
        try
        {
            var socket = Path.Combine(arguments.RunDir ?? file.Local.RunDir, ControlProtocol.SocketName);
            var view = ClusterView.Of(await new ControlClient(socket).StatusAsync(cancellationToken));
            // A daemon that has not read any log yet does not know the resources, so all of them are shown as missing.
            return (
                view.Resources.IsEmpty ? view with { Resources = [.. definition.Resources.Select(r => r.Id)] } : view,
                true
            );
        }
        catch (ControlException e) when (e.Code == ExitCodes.Unavailable)
        {
            return await AskOthersAsync(definition, e, cancellationToken);
        }
    }

    private async Task<(ClusterView View, bool IsAnswered)> AskOthersAsync(
        ClusterDefinition definition,
        ControlException why,
        CancellationToken cancellationToken
    )
    {
        var answers = await AnswersAsync(why, cancellationToken);
        var up = answers
            .Where(a => a.Status is not null)
            .Select(a => a.Node)
            .ToImmutableSortedSet(StringComparer.Ordinal);
        var best = answers
            .Select(a => a.Status)
            .OfType<ClusterStatus>()
            .OrderByDescending(s => s.Cluster.HasQuorum)
            .ThenByDescending(s => s.Cluster.Applied)
            .FirstOrDefault();
        return best is null
            ? (ClusterView.AllDown(DateTimeOffset.Now, definition), false)
            : (ClusterView.Of(best).WithUp(up), true);
    }

    private async Task<List<NodeAnswer>> AnswersAsync(ControlException why, CancellationToken cancellationToken)
    {
        try
        {
            var start = new ProcessStartInfo(DaemonProgram.Find(), ["ask", "--config", arguments.ConfigFile]);
            var run = await Task.Run(() => ProgramRun.ToEnd(start, AskTimeout), CancellationToken.None)
                .WaitAsync(cancellationToken);
            if (run.Exit == 0)
                return
                [
                    .. run
                        .Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                        .Select(line => JsonSerializer.Deserialize(line, ControlJson.Default.NodeAnswer))
                        .OfType<NodeAnswer>(),
                ];
            await errors.WriteAsync(run.Errors, CancellationToken.None);
            throw why;
        }
        catch (Exception e) when (e is FileNotFoundException or System.ComponentModel.Win32Exception or JsonException)
        {
            await errors.WriteLineAsync(
                $"{ServerProgram.Name}: the other nodes cannot be asked: {e.Message}",
                CancellationToken.None
            );
            throw why;
        }
    }
}
