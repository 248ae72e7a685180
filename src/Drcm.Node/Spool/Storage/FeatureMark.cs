using Drcm.Consensus;
using Drcm.Node.Host.Files;
using Drcm.StateMachine;

namespace Drcm.Node.Spool.Storage;

/// <summary>The feature level that the entries of this node's log need, stored in the directory of the log
/// (<see cref="LogFormat"/>). An older release that is installed later refuses to start with this log.</summary>
internal static class FeatureMark
{
    /// <summary>Call before the node uses data that needs the level.</summary>
    /// <exception cref="IOException">Not stored; the next start reads the entries and stores the level
    /// again.</exception>
    public static void Raise(string spoolDir, LogGeneration generation, int level)
    {
        var path = PathIn(spoolDir, generation);
        // A node without a log of its own has nothing to mark.
        if (level > (LevelIn(path) ?? level))
            DurableFile.Replace(path, Encoding.ASCII.GetBytes(LogFormat.Of(level)));
    }

    /// <exception cref="StartupException">This release does not know the features.</exception>
    public static void Check(string spoolDir, LogGeneration generation)
    {
        var path = PathIn(spoolDir, generation);
        if (LevelIn(path) is not { } level || level <= FeatureLevel.Newest)
            return;
        throw new StartupException(
            $"the cluster has features of level {level} ({path}), and this release, {ProductVersion.Short}, "
                + $"knows those up to level {FeatureLevel.Newest}",
            "install the release that the other nodes run"
        );
    }

    private static string PathIn(string spoolDir, LogGeneration generation) =>
        Path.Combine(spoolDir, generation.Directory, LogFormat.FileName);

    /// <returns>Null: there is no log, or its format is unknown. Then opening the log fails.</returns>
    private static int? LevelIn(string path) => File.Exists(path) ? LogFormat.LevelOf(File.ReadAllText(path)) : null;
}
