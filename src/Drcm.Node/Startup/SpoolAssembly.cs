using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Node.Startup;

/// <summary>What earlier runs of the daemon have left in the run directory and the spool.</summary>
/// <param name="Adopted">The resources that the previous daemon has left running.</param>
/// <param name="Applied">The newest configuration that an earlier run has read in the log; null: none.</param>
internal sealed record SpoolAssembly(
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
        var local = identity.Local;
        var runTable = new RunTableFile(local.RunDir, identity.BootId, identity.Id);
        var lease = new LeaseFile(local.RunDir, identity.BootId);
        var isSameBoot = runTable.IsSameBoot;
        var adopted = runTable.Read();
        runTable.Write(adopted);
        var spool = SpoolOpening.Open(identity, TimeProvider.System);
        var edited = applied?.EditedBy(identity);
        return new(runTable, lease, isSameBoot, adopted, spool, applied, edited);
    }
}
