using System.Text.Json;

namespace Drcm.Cli.Configuration;

/// <summary><c>drcm config history</c>: which configurations the cluster has had, who applied them, and what
/// changed.</summary>
internal static class HistoryCommand
{
    public static Command Create()
    {
        var config = CommonOptions.Config();
        var json = CommonOptions.Json();
        var command = new Command("history", "the configurations that the cluster has had, with time, user and changes")
        {
            config,
            json,
        };
        command.SetBody(parsed => Run(parsed.Terminal, parsed.GetRequiredValue(config), parsed.GetValue(json)));
        return command;
    }

    private static int Run(Terminal terminal, string config, bool asJson)
    {
        var versions = VersionFiles.Read(config);
        ImmutableArray<VersionLine> lines =
        [
            .. versions.Select(
                (v, i) =>
                    new VersionLine(
                        v.Index.Value,
                        v.At,
                        v.By,
                        VersionFiles.Changes(i + 1 < versions.Length ? versions[i + 1].Text : null, v.Text)
                    )
            ),
        ];
        if (asJson)
        {
            terminal.Out.WriteLine(JsonSerializer.Serialize(new VersionList(lines), ConfigJson.Default.VersionList));
            return ExitCodes.Success;
        }
        foreach (var line in lines)
        {
            var at = line.At?.ToLocalTime().ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture)
                ?? "at an unknown time";
            terminal.Out.WriteLine(
                $"{terminal.Bold($"{line.Index}")}  {at}  {line.By}{(line == lines[0] ? "  (in force)" : "")}"
            );
            foreach (var change in line.Changes)
                terminal.Out.WriteLine($"    {change}");
            if (line.Changes.IsEmpty)
                terminal.Out.WriteLine(
                    line == lines[^1] ? "    the oldest that this node has" : "    only text that changes nothing"
                );
        }
        terminal.Out.WriteLine(
            "drcm config diff INDEX compares one with the newest; drcm config rollback INDEX returns to it."
        );
        return ExitCodes.Success;
    }
}

/// <param name="Versions">The newest first.</param>
internal sealed record VersionList(ImmutableArray<VersionLine> Versions);

/// <param name="Index">Number of the version: the log index since which it was in force.</param>
/// <param name="At">Null: the node joined the cluster later.</param>
/// <param name="By">The user, and the node on which it was applied.</param>
/// <param name="Changes">What it changed, one line each.</param>
internal sealed record VersionLine(long Index, DateTimeOffset? At, string By, ImmutableArray<string> Changes);
