using System.Text.Json;
using Drcm.StateMachine.Views.Protocol.Joining;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Changing.Joining;

/// <summary><c>drcm node invite</c>: prints the command with which a new host joins.</summary>
internal static class InviteCommand
{
    public static Command Create()
    {
        var json = CommonOptions.Json();
        var lasts = new Option<string?>("--for")
        {
            Description = $"end the invitation before its {InvitationToken.LifeMax.TotalMinutes} minutes: 90s, 5m",
            HelpName = "TIME",
        };
        var command = new Command("invite", "print the line with which one new host joins the cluster") { lasts, json };
        return command.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var (now, life) = (DateTimeOffset.Now, LifeOf(parsed.GetValue(lasts)));
                var request = new NodeInviteRequest(now, now + life);
                var invitation = await client.OneAsync(request, a => a.Invitation, cancellationToken);
                if (parsed.GetValue(json))
                    parsed.Terminal.Out.WriteLine(JsonSerializer.Serialize(invitation, ControlJson.Default.Invitation));
                else
                    Print(parsed.Terminal, invitation);
                return ExitCodes.Success;
            }
        );
    }

    private static TimeSpan LifeOf(string? text) =>
        text is null
            ? InvitationToken.LifeMax
            : TimeReader.ReadSpan(text)
                ?? throw new ControlException($"--for {text} is not a duration", "write 90s or 5m", ExitCodes.Usage);

    /// <summary>Standard output has only the line, for scripts.</summary>
    private static void Print(Terminal terminal, Invitation invitation)
    {
        terminal.Error.WriteLine("Run this as root on the new host. Add --witness for a node that only votes.\n");
        terminal.Out.WriteLine($"drcm node join {ShellWords.Quoted(invitation.Address)} {invitation.Token}");
        terminal.Error.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"\nIt works once, until {invitation.Until.ToLocalTime():HH:mm:ss}. "
                    + $"Keep it secret: it gives root access to all nodes."
            )
        );
    }
}
