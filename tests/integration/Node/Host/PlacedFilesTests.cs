extern alias daemon;

using daemon::Drcm.Node.Host.Files;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.StateMachine.Views.Protocol.Joining;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host;

/// <summary>A template of another node is no more readable here than there.</summary>
public sealed class PlacedFilesTests : IDisposable
{
    private const UnixFileMode OpenFile = (UnixFileMode)0b110_100_100;
    private const UnixFileMode OpenFolder = (UnixFileMode)0b111_101_101;

    private readonly TemporaryDirectory _root = new();

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData(OpenFolder, OpenFile, OpenFile)]
    [InlineData(OpenFolder, (UnixFileMode)0b110_000_000, (UnixFileMode)0b110_000_000)]
    [InlineData((UnixFileMode)0b111_000_000, OpenFile, (UnixFileMode)0b110_100_000)]
    public void Receive_FileIsPublicHere_ItAndItsFormerTextFollowTheSender(
        UnixFileMode folder,
        UnixFileMode file,
        UnixFileMode expected
    )
    {
        File.SetUnixFileMode(_root.Make("crontabs"), OpenFolder);
        var path = _root.Write("crontabs/apps", "PGPASSWORD=hush\n");
        File.SetUnixFileMode(path, OpenFile);
        var owner = $"{Me.User}:{Me.Group}";
        var sent = new TravellingFile(path, "PGPASSWORD=hush\n\n"u8.ToArray(), new(file, owner), [new(folder, owner)]);

        var copy = new PlacedFiles().Receive("n2", _root.Root, new FileOrder(sent, IsPreview: false));

        Assert.Equal(CopyOutcome.Replaced, copy.Outcome);
        Assert.Equal((expected, expected), (File.GetUnixFileMode(path), File.GetUnixFileMode(copy.Detail)));
    }
}
