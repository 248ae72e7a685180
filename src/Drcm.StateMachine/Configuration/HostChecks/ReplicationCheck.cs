namespace Drcm.StateMachine.Configuration.HostChecks;

/// <summary>Finds what this host lacks to send and receive the pushes of <c>[CM_REPLICATION]</c>. These warnings
/// prevent no start, and the status does not show them: ssh may be set up in other ways, and a push that fails is
/// reported anyway.</summary>
internal static class ReplicationCheck
{
    private const string Ssh = "/root/.ssh";

    private static readonly string[] Folders = ["/usr/bin", "/usr/sbin", "/usr/local/bin", "/usr/local/sbin", "/bin"];

    private static readonly string[] Programs = ["rsync", "ssh", "sshd"];

    private static readonly string[] DefaultKeys = ["id_ed25519", "id_ecdsa", "id_rsa"];

    public static IEnumerable<Diagnostic> Check(ClusterDefinition definition, NodeDefinition here, IHostFacts host) =>
        definition
            .Replications.Where(row => ReleaseRules.MayRun(here, row.Follows))
            .SelectMany(row => OfHost(definition, row, host).Concat(OfKeys(row, host)))
            .DistinctBy(finding => finding.What, StringComparer.Ordinal);

    private static IEnumerable<Diagnostic> OfHost(
        ClusterDefinition definition,
        ReplicationDefinition row,
        IHostFacts host
    )
    {
        if (
            !StorageCheck.IsOnClusterDisk(definition, row.Directory)
            && host.Stat(row.Directory) is not { IsDirectory: true }
        )
            yield return Lacks($"the directory {row.Directory}", "create or mount it");
        foreach (var program in Programs.Where(name => Folders.All(folder => host.Stat($"{folder}/{name}") is null)))
            yield return Lacks(program, "install rsync, and the client and server of OpenSSH");
    }

    /// <summary>Only root can see these files.</summary>
    private static IEnumerable<Diagnostic> OfKeys(ReplicationDefinition row, IHostFacts host)
    {
        const string remedy = "create one with ssh-keygen, and add it to authorized_keys on the other nodes";
        if (!host.IsRoot)
            yield break;
        // Root's own configuration of ssh may name other files.
        var isUsual = IsMissing($"{Ssh}/config");
        if (row.KeyFile.Length > 0 && IsMissing(row.KeyFile))
            yield return Lacks($"the ssh key {row.KeyFile}", remedy);
        if (row.KeyFile.Length == 0 && isUsual && DefaultKeys.All(key => IsMissing($"{Ssh}/{key}")))
            yield return Lacks($"an ssh key in {Ssh}", remedy);
        if (row.User == "root" && IsMissing($"{Ssh}/authorized_keys"))
            yield return Lacks($"{Ssh}/authorized_keys", "add the public keys of the other nodes");
        if (isUsual && IsMissing($"{Ssh}/known_hosts") && IsMissing("/etc/ssh/ssh_known_hosts"))
            yield return Lacks($"{Ssh}/known_hosts", "add the host keys of the other nodes, by their addresses");

        bool IsMissing(string path) => host.Stat(path) is null;
    }

    private static Diagnostic Lacks(string what, string remedy) =>
        Diagnostic.Warning(default, $"[CM_REPLICATION] needs {what}, which this host lacks", remedy);
}
