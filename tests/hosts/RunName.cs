using System.Text.RegularExpressions;

namespace Drcm.TestHosts;

/// <summary>Identifies a run of tests by the process that runs them.</summary>
/// <param name="Namespace">Its pid namespace, counted from the machine's own one. In a container, processes have other
/// numbers than outside.</param>
/// <param name="Process">Its number.</param>
/// <param name="Start">Its start time in clock ticks after boot: numbers are reused, this pair is not.</param>
internal readonly partial record struct RunName(long Namespace, int Process, ulong Start)
{
    private const long NamespaceOfTheMachine = 4026531836;

    private static readonly long Here = NamespaceOfThisProcess();

    /// <summary>The run of this process.</summary>
    internal static RunName Own { get; } = Of(Environment.ProcessId, Processes.StartTime(Environment.ProcessId));

    /// <summary>False also for a run in another container, because nobody here can know.</summary>
    internal bool IsOver => Namespace == Here && Processes.StartTime(Process) != Start;

    /// <summary>A run in the pid namespace of this process.</summary>
    internal static RunName Of(int process, ulong start) => new(Here, process, start);

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"drcmt-n{Namespace}-{Process}-{Start}");

    /// <summary>All runs that the text names.</summary>
    internal static IEnumerable<RunName> In(string text) =>
        Pattern()
            .Matches(text)
            .Select(m => new RunName(
                long.Parse(m.Groups["namespace"].ValueSpan, CultureInfo.InvariantCulture),
                int.Parse(m.Groups["process"].ValueSpan, CultureInfo.InvariantCulture),
                ulong.Parse(m.Groups["start"].ValueSpan, CultureInfo.InvariantCulture)
            ));

    private static long NamespaceOfThisProcess()
    {
        var link = new FileInfo("/proc/self/ns/pid").LinkTarget ?? "";
        var number = link.AsSpan("pid:[".Length).TrimEnd(']');
        return long.Parse(number, CultureInfo.InvariantCulture) - NamespaceOfTheMachine;
    }

    [GeneratedRegex(
        "drcmt-n(?<namespace>[0-9]{1,10})-(?<process>[0-9]{1,9})-(?<start>[0-9]{1,18})",
        RegexOptions.None,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Pattern();
}
