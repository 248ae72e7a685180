using Drcm.Consensus.Membership;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;

namespace Drcm.Node.Startup;

/// <summary>Opens the spool: incarnation, promises, and the directory of the log. If a spool has a log but no promises,
/// the promises were lost, and the node may not vote (O6).</summary>
/// <param name="Identity">Identity of this spool (O12), created together with it.</param>
internal sealed record SpoolOpening(
    Incarnation Incarnation,
    string Identity,
    PromiseFile PromiseFile,
    PromiseTable Promises
)
{
    /// <exception cref="StartupException">A file of the spool is damaged or missing.</exception>
    public static SpoolOpening Open(NodeIdentity identity, TimeProvider wallClock) =>
        StartupException.Unless(
            () => Open(identity.Local.SpoolDir, wallClock),
            $"cannot use the spool {identity.Local.SpoolDir}",
            "repair its disk, make room there, or give it to the account that runs drcmd"
        );

    private static SpoolOpening Open(string spoolDir, TimeProvider wallClock)
    {
        var promiseFile = new PromiseFile(spoolDir);
        if (!promiseFile.Exists)
        {
            if (LogGenerations.HasLog(spoolDir))
            {
                throw new StartupException(
                    $"{promiseFile.FilePath} is missing, but the log beside it exists: this node's promises as a voter "
                        + "are lost, and it may not vote",
                    "put the file back; if it is lost, empty this node's spool directory as a whole, and it joins "
                        + "again and copies the log from the other nodes"
                );
            }
            promiseFile.Write(PromiseTable.Empty);
        }
        var promises = promiseFile.Read();
        FeatureMark.Check(spoolDir, LogGenerations.Of(promises.Generation));
        promiseFile.Reserve();
        LogGenerations.RemoveOldest(spoolDir, LogGenerations.Of(promises.Generation));
        return new SpoolOpening(
            IncarnationFile.Next(spoolDir, wallClock),
            SpoolIdentity.ReadOrMake(spoolDir).ToString(),
            promiseFile,
            promises
        );
    }
}
