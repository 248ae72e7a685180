using Drcm.Simulation.Cluster.Roles;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Nodes;

namespace Drcm.Simulation.Cluster.Hosts;

/// <content>The cable of the service network, which clients use. Keep-alives use another cable.</content>
internal sealed partial class WorldHost
{
    private TimeSpan? _linkBackAt;

    /// <summary>The cable was pulled at some time: no resource returns to this host before the cable has worked for a
    /// while.</summary>
    public bool HasLostLink { get; private set; }

    /// <summary>The host reports that it should not run the resource: clients could not reach it lately, or a former
    /// copy still runs.</summary>
    public bool IsHinderedFrom(ResourceId resource) =>
        (resource.Kind == ResourceKind.Ip && (HasLostLink || HasAiled))
        || (_hasRole is not null && WorldRole.IsFollowedBy(resource))
        || Machine.HasLeftover(resource)
        || _disk.WasSlowLately(_world.Now);

    private ImmutableArray<SeenLink> Links =>
        [
            .. Definition
                .Resources.OfType<IpAddressDefinition>()
                .Select(ip => ip.Link)
                .Distinct(StringComparer.Ordinal)
                .Select(l => new SeenLink(l, _linkBackAt is null ? null : LinkFault.NoCarrier)),
        ];

    public void Unplug(TimeSpan duration)
    {
        _world.Say($"{Id} service cable pulled for {duration.TotalMilliseconds} ms");
        (_linkBackAt, HasLostLink) = (_world.Now + duration, true);
        TellLinks();
    }

    private void PlugIn()
    {
        if (!(_world.Now >= _linkBackAt))
            return;
        _linkBackAt = null;
        TellLinks();
    }

    private void TellLinks() => Tell(core => core.Notice(Clock, (host, now) => host.LinksSeen(now, Links)));
}
