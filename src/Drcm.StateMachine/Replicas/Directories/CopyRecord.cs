namespace Drcm.StateMachine.Replicas.Directories;

/// <summary>What has last happened to a copy.</summary>
public enum CopyStage
{
    /// <summary>A push to it has begun.</summary>
    Receiving,

    /// <summary>That push is complete.</summary>
    Received,

    /// <summary>Its node is the owner.</summary>
    Writing,

    /// <summary>The resource has stopped here in order, and the last push is due.</summary>
    Stopped,

    /// <summary>The last push has reached another node.</summary>
    HandedOver,
}

/// <summary>What a node sees of its directory now.</summary>
/// <param name="Place">Changes with the directory, the file systems in it, and the files that a push replaces.</param>
/// <param name="Mount">Changes with each boot, and with each mount on or below the path: files may be gone.</param>
/// <param name="Now">Wall clock time in ticks, to compare with the times of files.</param>
public sealed record DirectoryFacts(string Place, string Mount, long Now, bool IsEmpty);

/// <summary>What a node knows about its copy of one directory: an upper and a lower bound of the content. Each change
/// has to be on disk before the push that it describes begins (docs/internals/replicas.md, Directories).</summary>
/// <remarks>A push (one rsync run from the owner to another node) loses nothing if the sender's lower bound covers the
/// receiver's upper bound. Otherwise it has to keep the files that it replaces. The bounds are versions: the number of
/// a push within a run, a period in which one node wrote under one ownership (token), boot and file system. A lineage
/// lists the tokens whose changes a copy has.</remarks>
public sealed record CopyRecord
{
    /// <summary>The fencing token of the last push. The record knows nothing of writes under a later token.</summary>
    public LogIndex Token { get; init; }

    public CopyStage Stage { get; init; }

    /// <summary>The copy has nothing newer than this version; null: it may have files that no other node has.</summary>
    public CopyVersion? AtMost { get; init; }

    /// <summary>The versions from which the copy descends, the oldest first. They count only while <see cref="Mount"/>
    /// is unchanged.</summary>
    public ImmutableArray<CopyVersion> AtLeast { get; init; } = [];

    /// <summary>The <see cref="AtLeast"/> of the push that has begun.</summary>
    public ImmutableArray<CopyVersion> Offered { get; init; } = [];

    /// <inheritdoc cref="DirectoryFacts.Place"/>
    public string Place { get; init; } = "";

    /// <inheritdoc cref="DirectoryFacts.Mount"/>
    public string Mount { get; init; } = "";

    /// <summary>Wall clock time in ticks after which nothing on this node should have changed a file.</summary>
    public long QuietSince { get; init; }

    /// <summary>Whether the copy may have changes that no other node has received. The node then refuses a push that
    /// cannot keep the replaced files, unless an operator forces it.</summary>
    public bool HasUnsent(CopyLineage lineage)
    {
        ArgumentNullException.ThrowIfNull(lineage);
        return lineage.Newest > Token || AtMost is null || Stage == CopyStage.Stopped;
    }

    /// <summary>The record when the owner begins a push, which offers <see cref="AtLeast"/>. All pushes after a stop
    /// carry the same version.</summary>
    /// <param name="newRun">A name that no run has had.</param>
    public CopyRecord Pushing(LogIndex token, DirectoryFacts facts, string newRun)
    {
        ArgumentNullException.ThrowIfNull(facts);
        var earlier = Mount == facts.Mount && Place == facts.Place ? AtLeast : [];
        var isSameRun = Token == token && Stage >= CopyStage.Writing && !earlier.IsEmpty;
        if (isSameRun && Stage != CopyStage.Writing)
            return this;
        return new CopyRecord
        {
            Token = token,
            Stage = CopyStage.Writing,
            AtLeast = isSameRun
                ? [.. AtLeast[..^1], AtLeast[^1].Next()]
                : [.. earlier.TakeLast(CopyVersion.RunsMax - 1), new CopyVersion(newRun, 1)],
            Place = facts.Place,
            Mount = facts.Mount,
        };
    }

    /// <summary>The record after the resource has stopped cleanly. The copy has its final version, which the last push
    /// carries.</summary>
    public CopyRecord Stopping(LogIndex token, DirectoryFacts facts, string newRun) =>
        Pushing(token, facts, newRun) is { Stage: CopyStage.Writing } last
            ? last with
            {
                Stage = CopyStage.Stopped,
                AtMost = last.AtLeast[^1],
                QuietSince = facts.Now,
            }
            : this;

    /// <summary>The record after the owner has found that files may be missing. The copy then descends from no
    /// earlier version.</summary>
    public CopyRecord Missing() => AtLeast.IsEmpty ? this : this with { AtLeast = [] };

    /// <summary>The owner's record whose next push begins a run, so that the receiver looks for changed files.</summary>
    public CopyRecord EndingRun() =>
        Stage == CopyStage.Writing && Token != LogIndex.None ? this with { Token = LogIndex.None } : this;

    /// <summary>The owner's record after a complete push.</summary>
    public CopyRecord Pushed() => Stage == CopyStage.Stopped ? this with { Stage = CopyStage.HandedOver } : this;

    /// <summary>Whether the owner's push may carry late writes: those of a service that outlives the stop. All pushes
    /// after a stop offer one version, so such a write reaches only some of the nodes that get this version.</summary>
    /// <param name="isQuietSince">Whether no file has changed after that time; null: the push is not over.</param>
    public bool MayPushLateWrites(Func<long, bool>? isQuietSince = null) =>
        Stage >= CopyStage.Stopped && isQuietSince?.Invoke(QuietSince) != true;

    /// <summary>The receiver's record when a push begins.</summary>
    /// <param name="hasLateWrites">See <see cref="MayPushLateWrites"/>.</param>
    public CopyRecord Receiving(
        LogIndex token,
        ImmutableArray<CopyVersion> offered,
        DirectoryFacts facts,
        CopyVerdict verdict,
        bool hasLateWrites
    )
    {
        ArgumentNullException.ThrowIfNull(facts);
        return this with
        {
            Token = token,
            Stage = CopyStage.Receiving,
            AtMost = verdict.SetsAside() ? null : UpperBound(offered, hasLateWrites),
            // A push that is interrupted leaves a mix, which descends only from what both sides have had.
            AtLeast = verdict is CopyVerdict.Continued or CopyVerdict.Older ? AtLeast : [],
            Offered = offered,
            Place = facts.Place,
        };
    }

    /// <summary>The receiver's record when the push that has begun under this token is complete.</summary>
    /// <returns>Null: none has begun.</returns>
    public CopyRecord? Received(LogIndex token, DirectoryFacts facts, bool hasLateWrites)
    {
        ArgumentNullException.ThrowIfNull(facts);
        return Token != token || Stage != CopyStage.Receiving || Offered.IsEmpty
            ? null
            : this with
            {
                Stage = CopyStage.Received,
                AtMost = UpperBound(Offered, hasLateWrites),
                AtLeast = Offered,
                Offered = [],
                Mount = facts.Mount,
                QuietSince = facts.Now,
            };
    }

    /// <summary>The lines that <see cref="Parse"/> reads.</summary>
    public override string ToString() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{Token.Value}\n{(int)Stage}\n{AtMost}\n{CopyVersion.TextOf(AtLeast)}\n{CopyVersion.TextOf(Offered)}\n"
                + $"{Place}\n{Mount}\n{QuietSince}\n"
        );

    /// <summary>Reads a stored record. Further lines are ignored. A damaged text gives a record that vouches for
    /// nothing.</summary>
    public static CopyRecord Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return
            text.Split('\n')
                is [var token, var stage, var most, var least, var offer, var place, var mount, var at, _, ..]
            && Number(token) is { } newest
            && Number(at) is { } since
            && Number(stage) is { } step and <= (long)CopyStage.HandedOver
            && CopyVersion.ParseAll(most) is { Length: <= 1 } atMost
            && CopyVersion.ParseAll(least) is { } atLeast
            && CopyVersion.ParseAll(offer) is { } offered
            ? new CopyRecord
            {
                Token = new LogIndex(newest),
                Stage = (CopyStage)step,
                AtMost = atMost.FirstOrDefault(),
                AtLeast = atLeast,
                Offered = offered,
                Place = place,
                Mount = mount,
                QuietSince = since,
            }
            : new CopyRecord();

        static long? Number(string word) =>
            long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    /// <summary>Late writes get the version after the final one, which no source offers.</summary>
    private static CopyVersion UpperBound(ImmutableArray<CopyVersion> offered, bool hasLateWrites) =>
        hasLateWrites ? offered[^1].Next() : offered[^1];
}
