using Drcm.Consensus.Transport;
using Drcm.Node.Host.Memory;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Network;
using Drcm.Node.Protection.Gate;
using Drcm.Node.Protection.Guarding;
using Drcm.Node.Replicas.Postgres;
using Drcm.Node.Resources.Addresses;
using Drcm.Node.Resources.Announcements;
using Drcm.Node.Resources.Connections;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Storage;
using Drcm.Node.Startup.Postgres;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Views.Status;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Startup;

/// <summary>The parts that keep a resource from running twice: the guard, and the addresses with their gate.</summary>
internal sealed record ProtectionAssembly(
    StartedGroups Groups,
    GuardLink Guard,
    PrimaryWatch Primaries,
    AddressHolder Holder,
    FloatingAddresses Addresses
)
{
    public static ProtectionAssembly Assemble(NodeIdentity identity, SpoolAssembly spool, ILoggerFactory loggers)
    {
        var (local, isSameBoot, adopted, lease) = (identity.Local, spool.IsSameBoot, spool.Adopted, spool.Lease);
        var groups = new StartedGroups(spool.RunDir, isSameBoot);
        var interfaces = new InterfaceRecord(spool.RunDir, isSameBoot);
        var guard = new GuardLink(
            local.RunDir,
            identity.BootId,
            identity.Id,
            groups,
            interfaces,
            adopted,
            identity.Definition,
            local.WatchdogDevice
        );
        var primaries = PrimaryAssembly.Watch(local.RunDir, isSameBoot, lease.Inherited, loggers);
        var routes = new RouteKeeper(spool.RunDir, isSameBoot);
        routes.Restore();
        var holder = new AddressHolder(new NeighbourProbe(), routes)
        {
            LinksOf = interfaces.Of,
            Found = (ip, link) => interfaces.Record([(ip, link)]),
        };
        var floating = Floating(identity, holder, interfaces, loggers);
        return new(groups, guard, primaries, holder, floating);
    }

    /// <summary>The present state of each protection, for the status.</summary>
    public ProtectionFacts Facts(GuardSupervisor watch, LocalSettings local)
    {
        var status = watch.Status;
        return new ProtectionFacts
        {
            GuardProblem = status.Problem,
            GuardRemedy = status.Remedy,
            NeedsGate = Addresses.NeedsGate,
            GateProblem = Addresses.GateProblem,
            GuardsCrontabs = local.GuardsCrontabs,
            FenceProblem = Guard.FenceProblem,
            Refused = Refused(),
        };
    }

    /// <summary>An ordinary user can get only locked memory, and needs it only as a service.</summary>
    private Privileges Refused()
    {
        var memory = MemoryLock.IsRefused ? Privileges.LockedProgram : Privileges.None;
        if (!Environment.IsPrivilegedProcess)
            return DaemonPriority.IsOfService ? memory : Privileges.None;
        return memory | Guard.Refused | (PacketSocket.IsAllowed ? Privileges.None : Privileges.RawSockets);
    }

    public ConnectionKeeper Connections(NodeIdentity identity, IPeerRequests peers, ILoggerFactory loggers) =>
        new(
            identity.Id,
            $"{GateText.TableName(identity.Id.Value, identity.Local.RunDir)}-leaving",
            peers,
            Holder.IsOf,
            () => Holder.LeaseEnd,
            loggers.CreateLogger<ConnectionKeeper>()
        );

    private static FloatingAddresses Floating(
        NodeIdentity identity,
        AddressHolder holder,
        InterfaceRecord interfaces,
        ILoggerFactory loggers
    )
    {
        var announcer = new AddressAnnouncer();
        return new FloatingAddresses(
            identity.Id,
            holder,
            interfaces,
            new KernelGate(
                GateText.TableName(identity.Id.Value, identity.Local.RunDir),
                loggers.CreateLogger<KernelGate>()
            ),
            announcer,
            new ClaimMonitor(announcer.AnnounceOnce, loggers.CreateLogger<ClaimMonitor>()),
            removed => new AddressMonitor(holder, removed, loggers.CreateLogger<AddressMonitor>())
        );
    }
}
