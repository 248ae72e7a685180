using Drcm.Node.Replicas.Databases;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Addresses;
using Drcm.Node.Resources.Announcements;
using Drcm.Node.Resources.Crontabs;
using Drcm.Node.Resources.Mounts;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Startup;

/// <summary>Creates the object that does a node's own work for a resource, according to its kind.
/// Thread-safe.</summary>
internal sealed class ResourceWorks(
    CrontabPlace crontabs,
    AddressHolder addresses,
    AddressAnnouncer announcer,
    StartedGroups groups
)
{
    private readonly MountRecord _mounts = new(groups.RunDir, groups.IsSameBoot);
    private readonly ClockWait _clock = new();

    /// <summary>Returns the interface from which somebody has removed an address since the last call.</summary>
    public Func<IpAddressDefinition, string?> TakeRemoval { get; init; } = _ => null;

    /// <summary>Null: this program drives no databases.</summary>
    public LocalReplicas? Databases { get; init; }

    public ResourceWork Of(ResourceDefinition resource) =>
        resource switch
        {
            IpAddressDefinition ip => new AddressWork(ip, addresses, announcer, TakeRemoval),
            FilesystemDefinition filesystem => new MountWork(filesystem, _mounts),
            CrontabDefinition crontab => new CrontabWork(crontab, crontabs, _clock),
            DatabaseDefinition database => new PrimaryWork(database, Databases),
            _ => new ResourceWork(resource),
        };
}
