using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.Cli.Configuration;

/// <summary>This node's cm.cfg while it is the configuration in force, for a command that changes it.</summary>
/// <param name="Index">Of that configuration. The change is refused when another one is in force.</param>
internal sealed record FileInForce(string Path, string Text, long Index)
{
    /// <exception cref="ControlException">The file cannot be read, or says something else.</exception>
    public static async Task<FileInForce> ReadAsync(
        ParseResult parsed,
        ControlClient client,
        CancellationToken cancellationToken
    )
    {
        var path = parsed.GetValue<string>("--config") ?? CommonOptions.DefaultConfig;
        var text = ConfigFiles.Text(path);
        if (CmConfigReader.Read(text).Diagnostics.Any(d => d is { Severity: Severity.Error, MayBeInForce: false }))
        {
            throw ControlException.Invalid(
                $"{path} has errors, nothing was changed",
                "drcm config check shows them; drcm config restore returns to the configuration in force"
            );
        }
        return await client.PreviewAsync(text, cancellationToken) switch
        {
            { ConfiguredAt: null } => throw ControlException.NeedsUpgrade(
                "the daemon of this node is too old for this command",
                "if drcm is upgraded, run /usr/lib/drcm/renew"
            ),
            { ConfiguredAt: 0 } => throw new ControlException(
                "the cluster has no configuration yet",
                "drcm status shows what it waits for",
                ExitCodes.Failed
            ),
            { IsInForce: true, ConfiguredAt: { } index } => new FileInForce(path, text, index),
            _ => throw ControlException.Invalid(
                $"{path} is not the configuration in force, nothing was changed",
                "drcm config diff shows the difference; apply the file, or undo it with drcm config restore"
            ),
        };
    }

    /// <summary>The leader refuses an outdated change as well, unless it is of an earlier release.</summary>
    /// <exception cref="ControlException">Somebody has applied another file.</exception>
    public async Task RequireAsync(ControlClient client, CancellationToken cancellationToken)
    {
        if ((await client.PreviewAsync(Text, cancellationToken)).ConfiguredAt == Index)
            return;
        throw ControlException.Invalid(
            "somebody has applied another change meanwhile, nothing was changed",
            $"drcm config diff {Index} shows it; make your change again in the present file"
        );
    }
}
