using Drcm.Consensus.Storage;
using Drcm.Consensus.Transport;

namespace Drcm.Consensus.Engines.DotNext;

/// <summary>Settings of one member of the Raft log.</summary>
public record DotNextLogOptions : TransportOptions
{
    /// <summary>Returns the current address of another member, by its name. Null: use the address in the log's member
    /// list.</summary>
    internal Func<string, IPEndPoint?>? PlaceOf { get; init; }

    /// <summary>Set if a leader is about to add this node. Its new store ignores member lists in the log up to this
    /// index. The node neither votes nor becomes a candidate until a later list contains it.</summary>
    public long? JoinFloor { get; init; }

    /// <summary>Term with which a new log begins. It has to be greater than the terms of every earlier log of the same
    /// members: entries of two logs differ only by their terms, and a member that returns with an earlier log must not
    /// lead.</summary>
    public long FirstTerm { get; init; }

    /// <summary>The member's spool directory. The log is in its subdirectory
    /// <see cref="LogGeneration.Directory"/>.</summary>
    public required string Directory { get; init; }

    /// <summary>Members that lead only when no other member can. Their machines are slow, and every entry starts at the
    /// leader.</summary>
    public IReadOnlySet<string> Witnesses { get; init; } = new HashSet<string>();

    /// <summary>Number of appends that may be running at the same time; further ones are rejected.</summary>
    public int ProposalsMax { get; init; } = 1024;

    /// <summary>Longest additional wait for a member whose disk is slow. A vote needs two flushes, so this allows more
    /// than 4 s for each.</summary>
    internal TimeSpan DiskWaitMax { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Sizes of the store. The log sets the directory.</summary>
    internal StoreOptions Storage { get; init; } = new() { Directory = "" };

    /// <summary>The file system for the log; tests replace it.</summary>
    internal IStoreFiles Files { get; init; } = new DiskFiles();

    /// <summary>For simulations: creates the network that replaces sockets.</summary>
    internal Func<DotNextLogOptions, ILogTransport>? Transport { get; init; }

    /// <exception cref="ArgumentException">The options are invalid; the message names every problem.</exception>
    internal void Validate()
    {
        List<string> problems = [];
        if (!Members.ContainsKey(Self))
        {
            problems.Add($"'{Self}' is not among the members");
        }

        if (Members.Values.Distinct().Count() != Members.Count)
        {
            problems.Add("two members have the same address and port");
        }

        if (Directory.Length == 0)
        {
            problems.Add("the directory is empty");
        }

        problems.AddRange(Times.Problems());
        if (PreambleTimeout <= TimeSpan.Zero || ProposalsMax <= 0)
        {
            problems.Add("the preamble timeout and the number of proposals must be positive");
        }

        if (problems.Count > 0)
        {
            throw new ArgumentException($"log options: {string.Join("; ", problems)}", nameof(Members));
        }
    }

    /// <summary>Delay between the candidacies of two consecutive members.</summary>
    internal TimeSpan TurnLength(MemberList members) => (Times.Upper - Times.Lower) / Math.Max(1, members.Count);

    /// <summary>Position of this member in the order of candidacies, from 0. Members are sorted by name, with witnesses
    /// last.</summary>
    internal int TurnOf(MemberList members) =>
        members
            .Members.Select(m => m.Name)
            .OrderBy(Witnesses.Contains)
            .ThenBy(n => n, StringComparer.Ordinal)
            .TakeWhile(n => n != Self)
            .Count();
}
