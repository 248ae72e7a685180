using Drcm.Consensus.Transport;
using Drcm.Node.Host.Files;
using Drcm.Node.Loop;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Service.Control;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Joining;

namespace Drcm.Node.Service.Joining;

/// <summary><c>drcm config apply --with-files</c>: sends this node's scripts and templates to the other nodes, and
/// stores those that they send.</summary>
internal sealed class FileSender
{
    private static readonly PeerCall<FileOrder, FileCopy> Call = new(
        PeerKind.TravellingFile,
        ControlJson.Default.FileOrder,
        ControlJson.Default.FileCopy
    );

    private readonly NodeIdentity _identity;
    private readonly NodeLoop _loop;
    private readonly IPeerRequests _peers;
    private readonly Lock _storing = new();

    public FileSender(NodeIdentity identity, NodeLoop loop, IPeerRequests peers)
    {
        (_identity, _loop, _peers) = (identity, loop, peers);
        Call.Serve(peers, (_, order, _) => Task.FromResult(Store(order)));
    }

    /// <summary>Answers with one line for each node and file.</summary>
    public async Task<ControlAnswer?> SendAsync(
        ControlCall call,
        string? configText,
        bool isPreview,
        CancellationToken cancellationToken
    )
    {
        if (CmConfigReader.Read(configText ?? "").Definition is not { } definition)
        {
            return ControlAnswer.Refused(
                "the request has no usable cm.cfg",
                "check the file with drcm config check",
                ControlRoutes.Usage
            );
        }
        var bundle = FileBundle.Read(_identity, definition, isWitness: false);
        var sent = await Task.WhenAll(
            definition
                .Nodes.Where(n => n.IsActive && n.Id != _identity.Id)
                .Select(node =>
                {
                    var needed = TravellingFiles.Named(definition, FileBundle.DirectoryOf(_identity), node.IsWitness);
                    var orders = bundle
                        .Files.Where(f => needed.Contains(f.Path))
                        .Select(f => new FileOrder(f, isPreview));
                    return SendAsync(node, orders, cancellationToken);
                })
        );
        var copies = bundle.LeftOut.Concat(sent.SelectMany(lines => lines));
        return await call.SendAllAsync(copies.Select(copy => new ControlAnswer(Copy: copy)), cancellationToken);
    }

    private async Task<List<FileCopy>> SendAsync(
        NodeDefinition node,
        IEnumerable<FileOrder> orders,
        CancellationToken cancellationToken
    )
    {
        var copies = new List<FileCopy>();
        try
        {
            foreach (var order in orders)
                copies.Add(await Call.AskAsync(_peers, node.Id.Value, order, cancellationToken));
        }
        catch (PeerUnreachableException e)
        {
            var why =
                !_loop.State.Nodes.ContainsKey(node.Id) ? "it is not in the cluster yet"
                : e.IsUnknownRequest ? "it runs an earlier release of drcm"
                : e.Message;
            copies.Add(new(node.Id.Value, "", CopyOutcome.LeftOut, why));
        }
        return copies;
    }

    private FileCopy Store(FileOrder order)
    {
        var self = _identity.Id.Value;
        try
        {
            lock (_storing)
                return new PlacedFiles().Receive(self, FileBundle.DirectoryOf(_identity), order);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new FileCopy(self, order.File.Path, CopyOutcome.LeftOut, e.Message);
        }
    }
}
