using Drcm.StateMachine.Configuration.Model.Keys;

namespace Drcm.StateMachine.Configuration.Model;

/// <summary>One row of <c>[CM_CHECKS]</c>: what has to be good on a node for the resources that name it in <c>with</c>.
/// Every node that may run one of them looks, and nothing is started for it.</summary>
public sealed record CheckDefinition
{
    public const string Section = "CM_CHECKS";

    /// <summary>Most checks in one file: a node reports all that are not good in one datagram.</summary>
    public const int CountMax = 64;

    private const string Prefix = "check:";

    /// <summary>The columns of a row. <c>key=value</c> follows them.</summary>
    public static ImmutableArray<string> Fields { get; } = ["nickname", "what has to be good"];

    public required string Nickname { get; init; }

    /// <summary>What is looked at, as in cm.cfg.</summary>
    public required string Target { get; init; }

    /// <summary>Time from the beginning of one look to the beginning of the next (<c>check_interval</c>).</summary>
    public TimeSpan Interval { get; init; }

    /// <summary>Bad looks in a row after which the check is bad (<c>fall</c>).</summary>
    public int Fall { get; init; }

    /// <summary>Good looks in a row after which it is good again (<c>rise</c>).</summary>
    public int Rise { get; init; }

    /// <summary>How many checks this one counts for (<c>weight</c>).</summary>
    public int Weight { get; init; }

    /// <summary>The check is meant to pass on one node, which another program has elected (<c>expect=one</c>).</summary>
    public bool IsRole { get; init; }

    /// <summary>The name in commands and messages, and in <c>with</c>.</summary>
    public string Name => NameOf(Nickname);

    /// <summary>The values of the row as in cm.cfg.</summary>
    internal IEnumerable<string> Values => [Nickname, Target, .. CheckKeys.All.Pieces(this)];

    public static string NameOf(string nickname) => Prefix + nickname;

    /// <summary>The nickname in <c>check:NICKNAME</c>; null if the text has another form.</summary>
    public static string? NicknameIn(string text) =>
        text.StartsWith(Prefix, StringComparison.Ordinal) && text.Length > Prefix.Length ? text[Prefix.Length..] : null;
}
