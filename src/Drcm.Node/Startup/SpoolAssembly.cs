using Drcm.Node.Host.Files;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Node.Startup;

/// <summary>What earlier runs of the daemon have left in the run directory and the spool.</summary>
/// <param name="RunDir">The run directory without links: following <c>/var/run</c> may need the disk.</param>
/// <param name="Adopted">The resources that the previous daemon has left running.</param>
/// <param name="Applied">The newest configuration that an earlier run has read in the log; null: none.</param>
internal sealed record SpoolAssembly(
    string RunDir,
    RunTableFile RunTable,
    LeaseFile Lease,
    bool IsSameBoot,
    RunTable Adopted,
    SpoolOpening Opened,
    AppliedConfiguration? Applied,
    EditedFile? Edited
)
{
    public static SpoolAssembly Assemble(NodeIdentity identity, AppliedConfiguration? applied)
    {
        var runDir = FileFacts.RealPath(identity.Local.RunDir);
        var runTable = new RunTableFile(runDir, identity.BootId, identity.Id);
        var isSameBoot = runTable.IsSameBoot;
        var adopted = runTable.Read();
        var lease = StartupException.Unless(
            () =>
            {
                runTable.Write(adopted);
                return new LeaseFile(runDir, identity.BootId);
            },
            $"cannot write in the run directory {runDir}",
            "make room on its file system"
        );
        var spool = SpoolOpening.Open(identity, TimeProvider.System);
        var edited = applied?.EditedBy(identity);
        return new(runDir, runTable, lease, isSameBoot, adopted, spool, applied, edited);
    }
}
