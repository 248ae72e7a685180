using Drcm.Node.Host.Files;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.State;

namespace Drcm.Node.Spool.Identity;

/// <summary>Interprets the text of this node's cm.cfg once for all parts of the daemon: with a thousand resources, that
/// takes a tenth of a second. Thread-safe.</summary>
internal static class OwnFile
{
    private static volatile Known? _newest;

    /// <returns>Empty: the file cannot be read.</returns>
    public static string Text(string path) => BestEffort.Read(() => LimitedFile.Config(path), "");

    /// <summary>The cm.cfg that was applied last. The first configuration comes from the nodes' own files.</summary>
    public static string InForce(ClusterState state, string path) =>
        state.ConfigurationFile is { Length: > 0 } applied ? applied : Text(path);

    public static CmConfigFile Of(string text) =>
        (
            _newest is { } known && known.Text == text ? known : _newest = new Known(text, CmConfigReader.Read(text))
        ).File;

    /// <returns>Empty: the text cannot be used.</returns>
    public static string DigestOf(string text) => Of(text).Definition is { } own ? ConfigDigest.Of(own) : "";

    private sealed record Known(string Text, CmConfigFile File);
}
