using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Drcm.Cli.Help;

/// <summary><c>drcm version</c>: prints the release of this program and, if one answers, that of the daemon.</summary>
internal static class VersionCommand
{
    public static string Own { get; } =
        typeof(VersionCommand)
            .Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()
            ?.InformationalVersion.Split('+')[0]
        ?? "unknown";

    public static Command Create()
    {
        var json = CommonOptions.Json();
        return new Command("version", "release of drcm, and of the local daemon") { json }.Asking(
            async (parsed, client, cancellationToken) =>
            {
                VersionAnswer? answer = null;
                string? why = null;
                try
                {
                    answer = await client.VersionAsync(cancellationToken);
                }
                catch (ControlException e)
                {
                    why = e.Message;
                }
                if (parsed.GetValue(json))
                {
                    parsed.Terminal.Out.WriteLine(
                        JsonSerializer.Serialize(
                            new VersionLine(Own, answer?.Version, answer?.Node),
                            VersionJson.Default.VersionLine
                        )
                    );
                    return ExitCodes.Success;
                }
                parsed.Terminal.Out.WriteLine($"drcm {Own}");
                parsed.Terminal.Out.WriteLine(
                    answer is null ? $"drcmd: {why}" : $"drcmd {answer.Version} on {answer.Node}"
                );
                return ExitCodes.Success;
            }
        );
    }
}

/// <param name="Daemon">Release of the local daemon; null: none answers.</param>
internal sealed record VersionLine(string Drcm, string? Daemon, string? Node);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(VersionLine))]
internal sealed partial class VersionJson : JsonSerializerContext;
