using System.Text.Json;
using Drcm.Cli.Shell.Acting;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Replicas.SetAside;

/// <summary><c>drcm aside</c>: lists, restores and removes data that are set aside. Before replication overwrites
/// files or a database that may exist nowhere else, drcm moves them to a separate folder. They use disk space there, so
/// the operator needs a way to find and delete them.</summary>
internal static class AsideCommand
{
    public static Command Create() =>
        CommandAction.Family(
            "aside",
            "data that drcm has set aside instead of overwriting them: list, restore or remove",
            List(),
            Restore(),
            Remove()
        );

    private static Command List()
    {
        var json = CommonOptions.Json();
        var command = new Command("list", "what each node has set aside, how large it is, and why") { json };
        return command.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var status = await client.StatusAsync(cancellationToken);
                if (parsed.GetValue(json))
                {
                    foreach (var line in status.SetAside)
                        parsed.Terminal.Out.WriteLine(JsonSerializer.Serialize(line, ControlJson.Default.SetAsideLine));
                }
                else
                    parsed.Terminal.Out.Write(parsed.Terminal.Fit(Page(status)));
                if (WhyIncomplete(status) is not { } why)
                    return ExitCodes.Success;
                parsed.Terminal.Complain(
                    $"drcm: other nodes may have more, because {why}; run this command there, too"
                );
                return ExitCodes.Unavailable;
            }
        );
    }

    private static (Argument<string> Node, Argument<string> Path) Place() =>
        (
            new("NODE") { Description = "the node that has the data" },
            new("PATH") { Description = "as drcm aside list shows it" }
        );

    private static Command Restore()
    {
        var (node, path) = Place();
        var all = new Option<bool>("--all") { Description = "also files that the site may have deleted on purpose" };
        var replace = new Option<bool>("--replace") { Description = "also over files that exist; those are set aside" };
        var dryRun = new Option<bool>("--dry-run") { Description = "only show what would be done" };
        var command = new Command(
            "restore",
            "copy lost files back into their replicated directory; use it on the owner"
        )
        {
            node,
            path,
            all,
            replace,
            dryRun,
        };
        return command.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var (name, place) = (parsed.GetRequiredValue(node), parsed.GetRequiredValue(path).TrimEnd('/'));
                var restore = new AsideRestore(name, place, parsed.GetValue(all), parsed.GetValue(replace));
                var request = new AsideRestoreRequest(new(DryRun: parsed.GetValue(dryRun), Restore: restore));
                await foreach (var answer in client.AllAsync(request, cancellationToken))
                    parsed.Terminal.Out.Write(answer.Text);
                return ExitCodes.Success;
            }
        );
    }

    private static Command Remove()
    {
        var (node, path) = Place();
        var yes = new Option<bool>("--yes") { Description = "do not ask" };
        var command = new Command("remove", "delete data that are set aside, for good") { node, path, yes };
        return command.Changing(
            async (parsed, client, cancellationToken) =>
            {
                var (name, place) = (parsed.GetRequiredValue(node), parsed.GetRequiredValue(path).TrimEnd('/'));
                var status = await client.StatusAsync(cancellationToken);
                var line = status.SetAside.FirstOrDefault(l => l.Node == name && l.Path == place)
                    ?? throw ControlException.NotFound(
                        $"{name} has nothing set aside in {place}",
                        "see drcm aside list"
                    );
                if (!parsed.GetValue(yes))
                {
                    var danger = line.Until is null ? "These data may exist nowhere else.\n" : "";
                    Confirmation.Ask(
                        parsed.Terminal,
                        "aside remove",
                        Entry(line, status.At) + danger.TrimEnd(),
                        "delete",
                        "that nobody needs them",
                        "look at the data, then give --yes"
                    );
                }
                return new AsideRemoveRequest(name, place);
            }
        );
    }

    internal static string Page(ClusterStatus status) =>
        status.SetAside.IsEmpty
            ? $"Nothing is set aside{(WhyIncomplete(status) is null ? "" : $" on {status.Cluster.Node}")}.\n"
            : string.Join('\n', status.SetAside.Select(line => Entry(line, status.At)))
                + "\nCopy back what you need; drcm aside restore NODE PATH does that for a replicated "
                + "directory. Then run "
                + "drcm aside remove NODE PATH.\n";

    private static string? WhyIncomplete(ClusterStatus status) =>
        !status.Cluster.HasQuorum ? $"{status.Cluster.Node} has no quorum"
        : status.Cluster.FeatureLevel < FeatureLevel.Fifth ? "not every node is upgraded"
        : null;

    /// <summary>Formats one item of the list. The list is no table, because a path has to stay whole for copy and
    /// paste.</summary>
    private static string Entry(SetAsideLine line, DateTimeOffset now) =>
        $"{line.Node} {ShellWords.Quoted(line.Path)}\n"
        + $"  {Words.Size(line.Bytes)} of {line.Subject}, since {TimeText.Short(line.Since, now)}, "
        + (line.Until is { } end ? $"until {TimeText.Short(end, now)}" : "until you remove them")
        + $"\n  {line.Reason}\n";
}
