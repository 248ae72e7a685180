using System.Buffers;
using Drcm.Consensus.Engines.DotNext;
using Drcm.Consensus.Entries;
using Drcm.Consensus.Storage;
using Microsoft.Extensions.Logging;

namespace Drcm.Consensus.Membership;

/// <content>Lets this node continue alone with a new log, while other nodes may continue the former one (rule
/// T5).</content>
public sealed partial class ClusterLog
{
    /// <summary>Number of entries read at a time from the part of the log that the projection has not
    /// applied.</summary>
    private const int ReadEntriesMax = 1024;
    private const int ReadBytesMax = 1024 * 1024;

    private LogGeneration _generation;

    public LogGeneration Generation => Volatile.Read(ref _generation);

    /// <summary>Term and index of the last entry in this node's log, committed or not. Of two logs of one generation,
    /// the one with the greater term contains everything that can have been committed. If the terms are equal, the
    /// greater index decides.</summary>
    public (long Term, long Index) Tip =>
        Current switch
        {
            DotNextLog voter => voter.Tip,
            FollowedLog learner => learner.Tip,
            _ => default,
        };

    /// <summary>Stops the present log, so that it acknowledges nothing more, and continues with a new log whose only
    /// member is this node. Readers continue too: they receive the first state of the new log as a snapshot. The files
    /// of the former log are kept.</summary>
    /// <remarks>Order: the new log is on stable storage; then <see cref="GenerationBeginning.Keep"/>; then the new log
    /// is opened. Until <see cref="GenerationBeginning.Keep"/> has returned, the former log is valid and the new
    /// directory is ignored.</remarks>
    /// <exception cref="IOException">The disk or <see cref="GenerationBeginning.Keep"/> refused; the former log
    /// continues.</exception>
    /// <exception cref="LogDamagedException">Neither log can be opened.</exception>
    public async Task BeginGenerationAsync(GenerationBeginning beginning, CancellationToken cancellationToken)
    {
        await _switching.WaitAsync(cancellationToken);
        try
        {
            var isVoter = Current is DotNextLog;
            if (!isVoter && beginning.After == 0)
            {
                throw new IOException("this node has read no log yet");
            }

            Exception? refusal = null;
            await SwitchLockedAsync(
                () =>
                {
                    try
                    {
                        MakeLog(beginning);
                        beginning.Keep();
                        Enter(beginning.Generation);
                    }
                    catch (Exception e)
                        when (e
                                is IOException
                                    or UnauthorizedAccessException
                                    or FlushFailedException
                                    or StoreUnavailableException
                        )
                    {
                        refusal = e;
                    }

                    return refusal is null ? NewVoter(new Dictionary<string, IPEndPoint>(), null)
                        : isVoter ? NewVoter(_options.Members, null)
                        : NewLearner();
                },
                _stop.Token
            );
            if (refusal is not null)
            {
                throw new IOException(refusal.Message, refusal);
            }
        }
        finally
        {
            _switching.Release();
        }
    }

    private void Enter(LogGeneration generation)
    {
        LogGenerationEntered(_logger, _options.Self, generation);
        Volatile.Write(ref _generation, generation);
        _transport.Generation = generation.Name;
    }

    /// <summary>Creates the new log. The former one is closed by now, so it cannot acknowledge anything more.</summary>
    private void MakeLog(GenerationBeginning beginning)
    {
        var (entries, term) = ReadBehind(beginning.After);
        var first = beginning.First(entries);
        var directory = LogDirectory.PathIn(_options.Directory, beginning.Generation.Directory);
        if (Directory.Exists(directory))
        {
            // This directory is left from an attempt that failed or was interrupted. It never counted.
#pragma warning disable RS0030 // A log of this node in its spool.
            Directory.Delete(directory, recursive: true);
#pragma warning restore RS0030
        }

        LogDirectory.Prepare(_options.Directory, beginning.Generation.Directory);
        new MembersFile(
            MemberList.Of(new Dictionary<string, IPEndPoint> { [_options.Self] = _options.Nodes[_options.Self] }),
            0
        ).Write(_options.Files, directory);
        using (var store = EntryStore.Open(_options.Storage with { Directory = directory }, _options.Files, _logger))
        {
            store.SaveVote(term + 1, null);
            store.Install(new StoredSnapshot(first.Index, term + 1, first.State));
        }

        _options.Files.FlushDirectory(directory);
        _options.Files.FlushDirectory(Path.GetFullPath(_options.Directory));
    }

    /// <summary>Reads the entries that the projection has not applied, committed or not. With two members, no other
    /// entry can have been committed in the meantime. A learner has no stored log, so there are none.</summary>
    private (IReadOnlyList<CommittedEntry> Entries, long Term) ReadBehind(long index)
    {
        if (!HasStoredLog)
        {
            return ([], 0);
        }

        using var store = EntryStore.Open(_options.Storage with { Directory = RaftDirectory }, _options.Files, _logger);
        List<CommittedEntry> effective = [];
        VersionGate gate = new();
        if (store.Snapshot is { } snapshot && snapshot.Index > index)
        {
            effective.Add(new(snapshot.Index, snapshot.Term, snapshot.State, IsSnapshot: true));
            index = snapshot.Index;
        }

        gate.Restore(index);
        List<StoredEntry> batch = [];
        for (; index < store.LastIndex; index = batch[^1].Index)
        {
            batch.Clear();
            if (!store.TryRead(index + 1, store.LastIndex, ReadEntriesMax, ReadBytesMax, batch))
            {
                throw new LogDamagedException($"entry {index + 1} is neither in the log nor in a snapshot");
            }

            effective.AddRange(
                batch
                    .Where(e => IsEffective(e, gate))
                    .Select(e => new CommittedEntry(e.Index, e.Term, e.Payload[EntryFrame.HeaderBytes..]))
            );
        }

        return (effective, Math.Max(store.Term, store.TermAt(store.LastIndex)));
    }

    private static bool IsEffective(in StoredEntry entry, VersionGate gate)
    {
        if (entry.Kind == EntryKind.Configuration || entry.Payload.IsEmpty)
        {
            return false;
        }

        return EntryFrame.TryRead(new ReadOnlySequence<byte>(entry.Payload), out var header)
            ? !header.IsBarrier && gate.Admit(entry.Index, header.ExpectedVersion)
            : throw new IOException($"entry {entry.Index} has a format that this release does not know");
    }
}
