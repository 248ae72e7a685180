namespace Drcm.Cli.Shell.Connection;

/// <summary>Creates the client of the daemon that listens on this control socket.</summary>
internal delegate ControlClient Connect(string socketPath);

/// <summary>What one call of <c>drcm</c> works with. Each action gets it with its parsed arguments.</summary>
internal sealed class Invocation : InvocationConfiguration
{
    public Invocation(Terminal terminal, Connect connect)
    {
        (Terminal, Connect) = (terminal, connect);
        (Output, Error) = (terminal.Out, terminal.Error);
        EnableDefaultExceptionHandler = false;
    }

    public Terminal Terminal { get; }

    public Connect Connect { get; }
}

internal static class Invocations
{
    extension(ParseResult parsed)
    {
        public Terminal Terminal => ((Invocation)parsed.InvocationConfiguration).Terminal;

        public Connect Connect => ((Invocation)parsed.InvocationConfiguration).Connect;
    }
}
