using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Replicas.Directories.Sending;

/// <summary>A valid request of a <c>sync_*.sh</c> script on one of its two nodes.</summary>
/// <param name="HasLease">Without one, a node only knows which node was active last.</param>
internal sealed record ScriptRequest(SyncRequest Request, NodePair Pair, NodeId Self, ActiveSide Owner, bool HasLease)
{
    public const int RefusedCode = 1;
    public const int UsageCode = 2;

    public CopyName Name => new(Request.Name, IsList: true);

    public NodeId To => Pair.Other(Self);

    public SyncGrant Grant =>
        new(
            RoleOf(Self),
            Owner.Node is { } node && (node != Self || HasLease) ? RoleOf(node) : "none",
            true,
            "",
            Owner.Token.Value
        );

    public static ControlAnswer Refused(string why) =>
        ControlAnswer.Refused(why, "the next run of the script pushes again", RefusedCode);

    /// <summary>Validates a request, and finds its two nodes.</summary>
    /// <returns>The refusal; null: the request is valid.</returns>
    public static ControlAnswer? WhyNot(
        ClusterDefinition? definition,
        NodeId self,
        SyncRequest request,
        out NodePair pair
    )
    {
        pair = default;
        if (!ReplicationDefinition.IsName(request.Name))
            return Wrong($"'{request.Name}' is not the name of a list", "use letters, digits, . _ and -");
        if (request.Directory.Length > 0 && !ReplicationDefinition.IsDirectory(request.Directory))
            return Wrong(
                $"'{request.Directory}' is not a directory to replicate",
                "name an absolute path below /, without .. and quotes"
            );
        if (definition is null)
            return ControlAnswer.Refused("the cluster is not configured yet", "wait until it is", RefusedCode);
        if (Find(request.Primary) is not { } first)
            return Unknown(request.Primary, "PRIMARY_FILESYSTEMS_IP");
        if (Find(request.Backup) is not { } second)
            return Unknown(request.Backup, "BACKUP_FILESYSTEMS_IP");
        pair = new(first, second);
        return first == second ? Wrong($"primary and backup are both {first}", "correct my_cluster_info.sh")
            : first == self || second == self ? null
            : Wrong($"{self} is neither {first} nor {second}", "run it on one of the two");

        NodeId? Find(string name) =>
            definition
                .Nodes.FirstOrDefault(n =>
                    n.Id.Value == name || n.Hostname == name || n.KeepAliveAddresses.Contains(name)
                )
                ?.Id;

        static ControlAnswer Wrong(string what, string remedy) => ControlAnswer.Refused(what, remedy, UsageCode);

        static ControlAnswer Unknown(string name, string variable) =>
            Wrong(
                $"{variable} is '{name}', which is not a node of this cluster",
                $"set {variable[..^2]}KEEPALIVE_IP in my_cluster_info.sh to the keep_alive_ip, hostname or nodename of "
                    + "that node"
            );
    }

    public SyncGrant Denial(string why) => Grant with { MayPush = false, WhyNot = why };

    /// <returns>Null: the request is incomplete.</returns>
    public PushOrder? OrderOf(ReplicatedFiles files, LogIndex epoch, string user, string revision, TimeSpan limit)
    {
        if (
            Request
            is not { Directory.Length: > 0, Rsync: { Options.IsDefault: false, Environment.IsDefault: false } rsync }
        )
            return null;
        var job = new RsyncJob(Request.Directory, Request.User, rsync.To, rsync.Ssh, RsyncJob.Joined(rsync.Options))
        {
            Rsync = [.. rsync.Command.Split(' ', StringSplitOptions.RemoveEmptyEntries)],
        };
        return new(
            new(Name, Request.Directory, Request.Rules),
            files.Slot.Id.Resource,
            Owner.Token,
            To,
            epoch,
            job,
            limit
        )
        {
            IsOverwriting = Request.Overwrite,
            Script = new(Pair, user, rsync.Environment, revision),
        };
    }

    private string RoleOf(NodeId node) => node == Pair.Primary ? "primary" : "backup";
}
