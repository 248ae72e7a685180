using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Loop;

/// <content>A node that the cluster no longer has (O22).</content>
internal sealed partial class NodeLoop
{
    /// <summary>Whether this node was removed, or has not been added yet. On any thread.</summary>
    public bool IsRemoved => _core?.IsRemoved == true;

    /// <summary>Whether the cluster was recovered without this node's spool. On any thread.</summary>
    public bool IsLeftBehind => _core?.IsDiscarded == true;

    /// <summary>Whether everything that was committed before the daemon's start is applied. On any thread.</summary>
    public bool IsUpToDate => _core?.IsUpToDate == true;

    /// <summary>Number of the generation of this node's log. On any thread.</summary>
    public long GenerationNumber => (_core?.Generation ?? _parts.Options.Promises.Generation).Number;

    /// <summary>Another node has answered that the cluster does not have this one at that index.</summary>
    public void HearRemoval(long generation, LogIndex at) =>
        Post(now =>
        {
            if (_core.HearRemoval(now, generation, at) is not { } removedAt)
                return;
            var definition = _core.State.Definition ?? _parts.Options.Definition;
            _parts.Databases.Leave(removedAt, definition.Resources.OfType<DatabaseDefinition>());
        });
}
