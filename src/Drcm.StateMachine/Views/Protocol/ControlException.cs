using Drcm.StateMachine.Commands;

namespace Drcm.StateMachine.Views.Protocol;

/// <summary>The daemon could not be asked, or refused the request. Users see <see cref="Exception.Message"/> and
/// <see cref="Remedy"/>.</summary>
public sealed class ControlException(string message, string remedy, int code) : Exception(message)
{
    public string Remedy { get; } = remedy;

    /// <summary>Message and remedy in one line.</summary>
    public string Text => Remedy.Length > 0 ? $"{Message}; {Remedy}" : Message;

    /// <summary>Exit code: 1 refused, 2 usage, 3 unreachable.</summary>
    public int Code { get; } = code;

    /// <summary>Set if a command is refused before the daemon is asked. With <c>--json</c>, the answer is as if the
    /// daemon had refused it.</summary>
    public RefusalCode? Refusal { get; private init; }

    /// <summary>The cluster has nothing of that name.</summary>
    public static ControlException NotFound(string message, string remedy) =>
        new(message, remedy, ExitCodes.Failed) { Refusal = RefusalCode.NotFound };

    /// <summary>The daemon is of a release that lacks something.</summary>
    public static ControlException NeedsUpgrade(string message, string remedy) =>
        new(message, remedy, ExitCodes.Failed) { Refusal = RefusalCode.NeedsUpgrade };

    /// <summary>The command or its file has an error.</summary>
    public static ControlException Invalid(string message, string remedy, int code = ExitCodes.Failed) =>
        new(message, remedy, code) { Refusal = RefusalCode.Invalid };
}

/// <summary>Exit codes of drcm. Only <c>status --check</c> uses the codes of Nagios plugins instead.</summary>
public static class ExitCodes
{
    public const int Success = 0;

    public const int Failed = 1;

    public const int Usage = 2;

    /// <summary><c>config check</c>: there are no errors, but warnings.</summary>
    public const int Warnings = 2;

    /// <summary>No quorum, or the daemon is unreachable.</summary>
    public const int Unavailable = 3;

    /// <summary>128 + SIGINT, as in a shell.</summary>
    public const int Interrupted = 130;
}
