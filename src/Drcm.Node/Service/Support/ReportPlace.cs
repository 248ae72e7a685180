using Drcm.Node.Host.Files;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;

namespace Drcm.Node.Service.Support;

/// <summary>Where a host has the files for its part of a report.</summary>
internal sealed record ReportPlace(string ConfigFile, LocalSettings Local)
{
    /// <summary>The configuration in force, as far as the spool has it; else that of cm.cfg; null: neither can be
    /// read.</summary>
    public ClusterDefinition? Definition() => AppliedConfiguration.Read(Local.SpoolDir)?.Places ?? OwnDefinition();

    /// <summary>This host's node in its own cm.cfg, which a removed node keeps; null: there is none.</summary>
    public string? OwnNode() => IdentityReader.OwnNode(OwnDefinition())?.Id.Value;

    private ClusterDefinition? OwnDefinition() =>
        CmConfigReader.Read(BestEffort.Read(() => LimitedFile.Config(ConfigFile), "")).Definition;
}
