using Drcm.Node.History.Audit;
using Drcm.Node.History.LogTool;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.History.AuditTool;

/// <summary>The location of this node's audit.db.</summary>
internal sealed record AuditPlace(string SpoolDir, string RunDir)
{
    public string Path => System.IO.Path.Combine(SpoolDir, AuditDatabase.FileName);

    /// <exception cref="UsageException">The named cm.cfg cannot be read.</exception>
    public static AuditPlace Find(AuditArguments arguments)
    {
        var local = arguments is { Spool: not null, RunDir: not null } ? null : LogPlace.Read(arguments.Config)?.Local;
        return new AuditPlace(
            arguments.Spool ?? local?.SpoolDir ?? ConfigDefaults.SpoolDir,
            arguments.RunDir ?? local?.RunDir ?? ConfigDefaults.RunDir
        );
    }
}
