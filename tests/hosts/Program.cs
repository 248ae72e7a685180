using Drcm.TestHosts;

if (args is [PauseWatcher.Verb])
{
    PauseWatcher.Run();
    return;
}

// Without arguments: clears what killed runs of tests have left on this machine. With the name of a run: what that run
// has left.
if (args is [var name])
{
    foreach (var run in RunName.In(name))
        await Leftovers.ClearAsync(run, CancellationToken.None);
}
else
{
    await Leftovers.SweepAsync(CancellationToken.None);
}
