using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.Node.Spool.Safety;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.SetAside;

/// <summary><c>drcm aside</c> with real daemons.</summary>
[Calm]
public sealed class SetAsideStories : IDisposable
{
    private readonly LoopbackCluster _cluster = new();
    private readonly TemporaryDirectory _files = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _cluster.Dispose();
        _files.Dispose();
    }

    [Fact]
    public async Task ListAndRemove_TypedOnAnotherNode_DeleteOnlyWhatIsListedAndConfirmed()
    {
        var kept = Directory.CreateDirectory(_files["größer & co"]).FullName;
        await File.WriteAllTextAsync($"{kept}/order", "1", Test);
        var text = _cluster.Text([1, 2, 3]);
        _cluster.Prepare(2, text);
        new DataSafety(Directory.CreateDirectory(_cluster.SpoolOf(2)).FullName).SetAside("www", kept, "of a push");
        foreach (var node in (int[])[1, 2, 3])
            _cluster.Start(node, text);
        await _cluster.UntilAtHomeAsync(1, [1, 2, 3], Test);
        await _cluster.UntilAsync(1, "n1 knows of the folder", s => s.SetAside.Length == 1, Test);

        var list = await _cluster.RunAsync(1, ["aside", "list"], Test);
        var unasked = await _cluster.RunAsync(1, ["aside", "remove", "n2", kept], Test);
        var unlisted = await _cluster.RunAsync(1, ["aside", "remove", "n2", _files.Root, "--yes"], Test);

        Assert.StartsWith($"n2 '{kept}'\n", list.Output, StringComparison.Ordinal);
        Assert.Equal((0, 2), (list.Exit, unasked.Exit));
        Assert.Contains("has nothing set aside", unlisted.Errors, StringComparison.Ordinal);
        Assert.True(File.Exists($"{kept}/order"));

        var removed = await _cluster.RunAsync(1, ["aside", "remove", "n2", $"{kept}/", "--yes"], Test);

        Assert.Equal(0, removed.Exit);
        await _cluster.UntilEventAsync(1, "data.removed", 2, Test);
        Assert.False(Directory.Exists(kept));
    }
}
