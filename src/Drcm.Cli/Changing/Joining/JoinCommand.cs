using Drcm.StateMachine.Views.Protocol.Joining;

namespace Drcm.Cli.Changing.Joining;

/// <summary><c>drcm node join</c>: reads the line that <c>drcm node invite</c> has printed. No message repeats a word
/// of it that might be the token.</summary>
internal static class JoinCommand
{
    private const string Remedy = "paste the line that drcm node invite prints on a node";

    public static Command Create()
    {
        var address = new Argument<string>("ADDRESS") { Description = "of the node that has invited this host" };
        var token = new Argument<string>("TOKEN") { Description = "of the invitation; - reads it from standard input" };
        var witness = new Option<bool>("--witness") { Description = "the node only votes, and runs no resources" };
        var options = new HostOptions();
        var command = options.AddTo(
            new Command(
                "join",
                "make a node of this host: fetch key, cm.cfg and scripts, start drcm, and add it to the cluster"
            )
            {
                address,
                token,
                witness,
            }
        );
        command.SetBody(
            (parsed, cancellationToken) =>
            {
                var inviting = new InvitingNode(
                    EndPointOf(parsed.GetRequiredValue(address)),
                    TokenOf(parsed.Terminal, parsed.GetRequiredValue(token))
                );
                return new Join(
                    parsed.Terminal,
                    inviting,
                    options.Host(parsed),
                    options.Node(parsed, parsed.GetValue(witness))
                ).RunAsync(cancellationToken);
            }
        );
        return command;
    }

    private static IPEndPoint EndPointOf(string text) =>
        IPEndPoint.TryParse(text, out var endPoint)
            ? new IPEndPoint(endPoint.Address, endPoint.Port == 0 ? ConfigDefaults.Port : endPoint.Port)
            : throw new ControlException("ADDRESS is not an IP address", Remedy, ExitCodes.Usage);

    private static InvitationToken TokenOf(Terminal terminal, string text) =>
        InvitationToken.Read(text == "-" ? ReadToken(terminal) : text)
        ?? throw new ControlException(
            $"TOKEN is not the {InvitationToken.Chars} characters of an invitation",
            Remedy,
            ExitCodes.Usage
        );

    /// <summary>One line. Reading ends early if that is much too long.</summary>
    private static string ReadToken(Terminal terminal)
    {
        if (!terminal.IsInputRedirected)
            terminal.Error.Write("Token: ");
        var line = new StringBuilder();
        while (line.Length <= 2 * InvitationToken.Chars && terminal.In.Read() is >= 0 and not '\n' and var next)
            line.Append((char)next);
        return line.ToString().Trim();
    }
}
