using Drcm.Consensus;
using Drcm.Node.History.Observation;
using Drcm.Node.Peers.Solo;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;

namespace Drcm.Node.Loop;

/// <content>Two nodes without a witness: samples, and the change from one generation to the next.</content>
internal sealed partial class NodeLoop
{
    private readonly TaskCompletionSource _superseded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private PromiseTable? _takingOver;
    private TimeSpan _takeOverTriedAt;

    /// <summary>Completes when this node has given up its history for a newer one, or needs a new incarnation: the
    /// daemon then has to restart.</summary>
    public Task Superseded => _superseded.Task;

    /// <summary>Directory of the log that this node kept during a split brain, in which both nodes continued alone. Its
    /// events are not part of the history that counts.</summary>
    public string? LostHistory { get; private set; }

    /// <summary>Called on any thread when a new generation counts, before its log opens.</summary>
    public Action<FormerLogEnd>? LogEnds { get; set; }

    /// <summary>Probes the arbitrators and the peer's host. The core has taken the start time of the sample before this
    /// call (T1).</summary>
    void INodeEffects.Sample(long id)
    {
        if (_core.Peer is not { } peer || _core.State.Definition is not { } definition)
            return;
        var question = new SampleQuestion(
            [.. definition.ArbitrationAddresses.Select(IPAddress.Parse)],
            [
                .. definition
                    .Nodes.Where(n => n.Id == peer)
                    .SelectMany(n => n.KeepAliveAddresses)
                    .Select(IPAddress.Parse),
            ],
            _parts.Clock.Now,
            _core.SampleInterval
        )
        {
            Cluster = [.. definition.OwnAddresses.Select(IPAddress.Parse)],
            Held = [.. _core.HeldByPeer.Select(IPAddress.Parse)],
            Floating = [.. _core.AddressesToAsk.Take(SampleQuestion.FloatingMax).Select(IPAddress.Parse)],
        };
        EndIfItFails(SampleAsync(id, question));
    }

    /// <summary>Begins a new generation of the log. First withdraws the message that the guard would send for this
    /// daemon, because that message belongs to the generation that ends.</summary>
    void INodeEffects.BeginGeneration(PromiseTable promises, Func<ClusterState, ClusterState> first)
    {
        LeaveWord();
        EndIfItFails(BeginGenerationAsync(_storing, promises, _core.State, first));
    }

    void INodeEffects.TakeOver(PromiseTable promises)
    {
        _takingOver = promises;
        GiveHistoryUp();
    }

    /// <summary>If the number cannot be stored, the next one still follows the clock.</summary>
    void INodeEffects.Restart(Incarnation after) =>
        _ = StoreAsync(
            _storing,
            () => BestEffort.Do(() => IncarnationFile.ContinueAfter(_parts.SpoolDir, after)),
            _ => _superseded.TrySetResult()
        );

    private async Task SampleAsync(long id, SampleQuestion question)
    {
        var answer = await _parts
            .Arbitration.AskAsync(question, seen => Notice((host, _) => host.GatewaysSeen(seen)), _stopping.Token)
            .ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        Post(now => _core.Sampled(now, id, answer));
    }

    /// <summary>Opens the log of the new generation. Writing the promise file is the deciding step, even if the process
    /// or the power fails: before it, the former log is this node's log; after it, the new one.</summary>
    /// <param name="storing">An earlier write of that file, which must not come after it.</param>
    private async Task BeginGenerationAsync(
        Task storing,
        PromiseTable promises,
        ClusterState known,
        Func<ClusterState, ClusterState> first
    )
    {
        var state = known;
        IReadOnlyList<CommittedEntry> last = [];
        var beginning = new GenerationBeginning(
            LogGenerations.Of(promises.Generation),
            known.Version.Value,
            entries =>
            {
                (state, last) = (first(Fold(known, entries)), entries);
                return new FirstState(state.Version.Value, StateSnapshot.Encode(state));
            },
            () =>
            {
                _parts.Promises.Write(promises);
                LogEnds?.Invoke(new FormerLogEnd(known.Version, last, state.Version));
                Post(now =>
                {
                    _core.LeadershipChanged(now, isLeading: false);
                    _core.GenerationBegun(now, state);
                });
            }
        );
        // Until the new log is open, its members would be those of the old one.
        _memberChanges++;
        await storing;
        try
        {
            await _parts.Log.BeginGenerationAsync(beginning, _stopping.Token);
        }
        catch (IOException e) when (!IsOnDisk(promises.Generation))
        {
            Post(now => _core.GenerationFailed(now, e.Message));
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            // The daemon ends.
        }
        Post(_ => _memberChanges--);
    }

    /// <summary>The projection plus all later entries of this node's own log, committed or not.</summary>
    private ClusterState Fold(ClusterState state, IReadOnlyList<CommittedEntry> entries)
    {
        try
        {
            return entries.Aggregate(state, (before, entry) => AppliedEntry.Take(before, entry).State);
        }
        catch (Exception e) when (e is UnknownEventException or CorruptEventException or StateSnapshotException)
        {
            throw new IOException($"an entry of this node's own log cannot be read: {e.Message}", e);
        }
    }

    /// <summary>Whether the promise file has this generation, or is unreadable. A write that reported an error may
    /// still have replaced the file.</summary>
    private bool IsOnDisk(Generation generation)
    {
        try
        {
            return _parts.Promises.Read().Generation == generation;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or StartupException)
        {
            return true;
        }
    }

    /// <summary>A single write of the promise file moves the node to the other history, without promises and without a
    /// log. The old log stays where it is.</summary>
    private void GiveHistoryUp()
    {
        if (_takingOver is not { } promises || _superseded.Task.IsCompleted)
            return;
        _takeOverTriedAt = _parts.Clock.Now;
        var (own, newer) = (_core.Generation, promises.Generation);
        _storing = StoreAsync(_storing, () => WhyNotStored(promises), whyNot => Post(_ => End(whyNot)));

        void End(string? whyNot)
        {
            _promiseTrouble = whyNot;
            if (whyNot is not null || _superseded.Task.IsCompleted)
                return;
            if (own.Number == newer.Number)
            {
                LogLost(newer.ToString(), own.ToString());
                LostHistory = LogGenerations.Of(own).Directory;
            }
            LogSuperseded(newer.ToString());
            _superseded.TrySetResult();
        }
    }

    /// <summary>Interval at which the guard's message is signed again, because the key may have been
    /// replaced.</summary>
    private static readonly TimeSpan WordPause = TimeSpan.FromSeconds(10);

    private AnswerMessage? _lastWord;
    private TimeSpan _wordLeftAt;

    /// <summary>Stores the message that the guard sends for this daemon when it is dead (T4).</summary>
    private void LeaveWord()
    {
        var word = _core.LastWord;
        var now = _parts.Clock.Now;
        if (word == _lastWord && (word is null || now - _wordLeftAt < WordPause))
            return;
        (_lastWord, _wordLeftAt) = (word, now);
        if (word is null)
            _parts.Guard.LeaveWord([], []);
        else
            _parts.Guard.LeaveWord(_parts.Keys.Codec.Encode(word), _parts.Udp.EndPointsOf(word.To));
    }
}
