using Drcm.StateMachine;
using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Simulation.Cluster.Directories;

/// <summary>One push that the receiver has allowed, as <c>Pusher</c>, <c>Keeping</c> and <c>ReceivedCopies</c> make it.
/// The real rules decide what is set aside. Each step keeps or changes one file.</summary>
internal sealed class WorldPush(World world, WorldDirectory directory, WorldFolder own, WorldFolder to, CopyLine line)
{
    private readonly int _boot = to.Boot;

    public WorldFolder To => to;

    /// <summary>No rsync outlives a reboot, however short.</summary>
    public bool IsBroken => to.Boot != _boot;

    private DirectoryRules Rules => world.Rules.Directories;

    /// <param name="isAllowed">Whether the receiver would answer a question now.</param>
    /// <returns>Null after each step, and at last whether the push is complete.</returns>
    public IEnumerable<bool?> Steps(bool isLast, Func<bool> isAllowed)
    {
        to.Receiving();
        if (!IsAccepted)
        {
            world.Say($"{own.Host.Id} pushes {line.Name} to {to.Host.Id}, which has {to.Record.Line}");
            foreach (var step in Keep(isAllowed))
                yield return step;
            if (!isAllowed())
                yield return false;
            to.Accept(line.Token, line.Name);
        }
        if (isLast && !Rules.AwaitsLastPush)
            to.TakeLine();
        var (stamp, through) = (new CopyStamp(line.Token, directory.Tick(), own.ChangedAt), own.Through);
        for (var name = 0; name < WorldFolder.Names; name++)
        {
            yield return null;
            if (own.Files[name] != 0 || directory.Deletes)
                directory.Replace(to, name, own.Files[name], own.Host.Id);
        }
        yield return null;
        if (!isAllowed() || !IsAccepted)
            yield return false;
        to.Received(stamp, isLast);
        (to.Lineage, to.Through) = (own.Lineage, through);
        directory.Pushes++;
        yield return true;
    }

    private bool IsAccepted => to.Record.Accepts(line.Token, line.Name, to.Facts);

    private IEnumerable<bool?> Keep(Func<bool> isAllowed)
    {
        var differing = Enumerable
            .Range(0, WorldFolder.Names)
            .Where(name => to.Files[name] != 0 && to.Files[name] != own.Files[name])
            .Where(name => own.Files[name] != 0 || directory.Deletes || Rules.KeepsLeftovers)
            .ToList();
        if (differing.Count == 0)
            yield break;
        yield return null;
        if (!isAllowed())
            yield return false;
        var rule = KeepRule.Of(to.Record, to.Lineage, to.Facts, own.Lineage, line.Name, line.Base);
        var kept = differing.FindAll(name => Rules.Keeps && FateOf(rule, name) != FileFate.Replaced);
        if (!Rules.KeepsBeforeAccepting)
            to.Accept(line.Token, line.Name);
        foreach (var name in kept)
        {
            yield return null;
            directory.SetAside(to, name);
        }
        if (kept.Count > 0 && Rules.FlushesKeptFiles)
            to.Flush();
    }

    private FileFate FateOf(KeepRule rule, int name) =>
        rule.Of(
            Rules.ChecksChangeTimes ? to.ChangedNear(name) : 1,
            own.ChangedNear(name) > line.Began || (!directory.Deletes && own.Files[name] == 0)
        );
}
