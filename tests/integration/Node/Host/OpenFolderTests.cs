extern alias daemon;

using Drcm.Integration.Tests.Node.Host.Scripts;
using Xunit;
using OpenFolder = daemon::Drcm.Node.Host.Files.OpenFolder;

namespace Drcm.Integration.Tests.Node.Host;

public sealed class OpenFolderTests : IDisposable
{
    private readonly TemporaryDirectory _root = new();

    public void Dispose() => _root.Dispose();

    [Fact]
    public void Use_FolderIsSwappedForALinkMeanwhile_WritesIntoTheFolder()
    {
        var (folder, elsewhere) = (_root.Make("own"), _root.Make("elsewhere"));

        OpenFolder.Use(_root.Root, folder, open =>
        {
            Directory.Move(folder, _root["renamed"]);
            Directory.CreateSymbolicLink(folder, elsewhere);
            File.WriteAllText(open["script"], "text");
        });

        Assert.Empty(Directory.GetFileSystemEntries(elsewhere));
        Assert.Equal("text", File.ReadAllText(_root["renamed/script"]));
    }

    [Theory]
    [InlineData("link")]
    [InlineData("link/inner")]
    public void Use_LinkBelowTheRoot_IsRefused(string name)
    {
        _root.Make("elsewhere/inner");
        Directory.CreateSymbolicLink(_root["link"], _root["elsewhere"]);

        var refusal = Assert.Throws<IOException>(() => OpenFolder.Use(_root.Root, _root[name], _ => Assert.Fail()));

        Assert.StartsWith(_root[name], refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Use_WorkFails_NamesTheRealPath()
    {
        var folder = _root.Make("own");

        var failure = Assert.Throws<IOException>(() =>
            OpenFolder.Use(_root.Root, folder, open => File.Create(open["absent/script"]).Dispose())
        );

        Assert.Contains($"{folder}/absent/script", failure.Message, StringComparison.Ordinal);
    }
}
