namespace Drcm.Consensus.Storage;

/// <summary>What an administrator can do about a log that cannot be used.</summary>
internal static class Remedies
{
    public const string CopyFromOthers =
        "stop drcmd, run 'drcm log verify' for details, move the spool directory away, and start drcmd again: "
        + "the node joins again and copies the log from the others";
}
