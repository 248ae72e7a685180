namespace Drcm.Simulation.Log;

/// <summary>Disks that are slow, pause, or fail to flush. These faults have random numbers of their own, so a seed has
/// the same <see cref="Faults"/> with them and without them.</summary>
internal sealed class DiskFaults(Random random, IReadOnlyList<SimMember> members, History history)
{
    /// <summary>Longer than a turn in an election. Two such flushes exceed the limit for an answer.</summary>
    private const int FlushMsMax = 40;

    /// <summary>Three election timeouts.</summary>
    private const int PauseMsMax = 270;

    public async Task NextAsync()
    {
        await EndFailedAsync();
        IReadOnlyList<SimMember> hit = random.Next(3) == 0 ? members : [members[random.Next(members.Count)]];
        var names = string.Join(", ", hit.Select(m => m.Name));
        switch (random.Next(12))
        {
            case 0 or 1:
                var flush = TimeSpan.FromMilliseconds(random.Next(FlushMsMax + 1));
                Change($"a flush of {names} takes {flush.TotalMilliseconds} ms", d => d.FlushTime = flush);
                break;
            case 2:
                var pause = TimeSpan.FromMilliseconds(random.Next(PauseMsMax + 1));
                Change($"the disk of {names} pauses for {pause.TotalMilliseconds} ms", d => d.Pause(pause));
                break;
            case 3:
                Change($"the next flush of {names} fails", d => d.FailsOneFlush = true);
                break;
            default:
                break;
        }

        void Change(string what, Action<SimDisk> change)
        {
            history.Note(what);
            foreach (var member in hit)
            {
                change(member.Disk);
            }
        }
    }

    /// <summary>Slow disks stay slow: the log has to make progress on them.</summary>
    public Task HealAsync()
    {
        foreach (var member in members)
        {
            member.Disk.FailsOneFlush = false;
            member.Disk.Pause(TimeSpan.Zero);
        }

        return EndFailedAsync();
    }

    /// <summary>A daemon ends after a failed flush.</summary>
    private async Task EndFailedAsync()
    {
        foreach (var member in members.Where(m => m is { Log: not null, Disk.HasFailedFlush: true }))
        {
            history.Note($"{member.Name} ends after a failed flush");
            member.End(losesPower: false);
            await member.StopAsync();
        }
    }
}
