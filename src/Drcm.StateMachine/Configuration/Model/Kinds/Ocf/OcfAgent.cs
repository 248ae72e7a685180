using System.Text.RegularExpressions;

namespace Drcm.StateMachine.Configuration.Model.Ocf;

/// <summary>An OCF resource agent that is used instead of a script: <c>ocf:PROVIDER:TYPE key=value …</c>
/// (docs/scripts.md).</summary>
/// <param name="Parameters">As given, in their order.</param>
public sealed partial record OcfAgent(
    string Provider,
    string Type,
    ImmutableArray<(string Name, string Value)> Parameters
)
{
    /// <summary><c>OCF_ROOT</c>.</summary>
    public const string Root = "/usr/lib/ocf";

    /// <summary>Directory with a folder for each provider, which has a program for each type.</summary>
    public const string Directory = $"{Root}/resource.d";

    private const string Prefix = "ocf:";

    private const string Form = "write ocf:PROVIDER:TYPE key=value …, for example ocf:heartbeat:Filesystem fstype=xfs";

    public string Path => $"{Directory}/{Provider}/{Type}";

    public override string ToString() => $"{Prefix}{Provider}:{Type}";

    public static bool IsMeantBy(string script) => script.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Null if the script is not an OCF agent, or if it has a <see cref="Fault"/>.</summary>
    public static OcfAgent? Of(string script) =>
        IsMeantBy(script) && Read(script, out var agent) is null ? agent : null;

    /// <summary>What is wrong with the value of a <c>resource_script</c> that names an agent; null if nothing
    /// is.</summary>
    public static (string What, string Remedy)? Fault(string script) => IsMeantBy(script) ? Read(script, out _) : null;

    private static (string What, string Remedy)? Read(string script, out OcfAgent? agent)
    {
        agent = null;
        if (!ShellWords.TrySplit(script, out var words, out var problem))
            return (problem, "close its quotes");
        // Pacemaker's own tools write ocf::heartbeat:Dummy as well.
        if (
            words[0].Replace("::", ":", StringComparison.Ordinal).Split(':') is not [_, var provider, var type]
            || !Name().IsMatch(provider)
            || !Name().IsMatch(type)
        )
            return ($"{words[0]} names no OCF agent", Form);
        var parameters = ImmutableArray.CreateBuilder<(string Name, string Value)>();
        foreach (var word in words.Skip(1))
        {
            var end = word.IndexOf('=', StringComparison.Ordinal);
            if (end < 0 || !ParameterName().IsMatch(word[..end]))
                return ($"{word} is not a parameter of {words[0]}", Form);
            if (parameters.Any(p => p.Name == word[..end]))
                return ($"the parameter {word[..end]} of {words[0]} is given twice", "remove one of them");
            parameters.Add((word[..end], word[(end + 1)..]));
        }
        agent = new OcfAgent(provider, type, parameters.ToImmutable());
        return null;
    }

    /// <summary>Valid file names: no slash, and no dot at the beginning.</summary>
    [GeneratedRegex(@"\A[A-Za-z0-9_][A-Za-z0-9_.-]{0,63}\z", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex Name();

    /// <summary>Valid names of environment variables.</summary>
    [GeneratedRegex(@"\A[A-Za-z_][A-Za-z0-9_]{0,63}\z", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex ParameterName();
}
