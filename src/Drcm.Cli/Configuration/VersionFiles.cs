using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Reading;

namespace Drcm.Cli.Configuration;

/// <summary>The configurations that this node has kept. They are files, so they can be read without a daemon.</summary>
internal static class VersionFiles
{
    public static Argument<string?> Number(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.ZeroOrOne };

    /// <summary>The newest first.</summary>
    /// <param name="config">The cm.cfg that names the spool.</param>
    /// <exception cref="ControlException">They cannot be read, or there are none.</exception>
    public static ImmutableArray<ConfigurationVersion> Read(string? config)
    {
        var directory = Path.Combine(
            ConfigFiles.Read(config ?? CommonOptions.DefaultConfig).Local.SpoolDir,
            ConfigurationVersion.Folder
        );
        try
        {
            ImmutableArray<ConfigurationVersion> found =
            [
                .. Directory
                    .GetFiles(directory, "*.cfg")
                    .OrderDescending(StringComparer.Ordinal)
                    .Select(f => ConfigurationVersion.Parse(Path.GetFileName(f), File.ReadAllText(f)))
                    .OfType<ConfigurationVersion>(),
            ];
            if (!found.IsEmpty)
                return found;
        }
        catch (DirectoryNotFoundException)
        {
            // The daemon makes the directory with the first configuration.
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ControlException(
                $"{directory} cannot be read: {e.Message}",
                "run this as root",
                ExitCodes.Failed
            );
        }
        throw new ControlException(
            $"{directory} has no configurations yet",
            "drcmd keeps each one that it reads in the log; start it, or ask another node",
            ExitCodes.Failed
        );
    }

    /// <summary>Null if there is none, or this user cannot read them.</summary>
    public static ConfigurationVersion? Newest(string config)
    {
        try
        {
            return Read(config)[0];
        }
        catch (ControlException)
        {
            return null;
        }
    }

    /// <exception cref="ControlException">There is no such version.</exception>
    public static ConfigurationVersion Find(ImmutableArray<ConfigurationVersion> versions, string number) =>
        versions.FirstOrDefault(v => v.Index.ToString() == number)
        ?? throw new ControlException(
            $"there is no configuration {number} on this node",
            "'drcm config history' lists those that there are",
            ExitCodes.Usage
        );

    /// <summary>One line for each change.</summary>
    /// <param name="former">Null: there was none before.</param>
    public static ImmutableArray<string> Changes(string? former, string text) =>
        former is null ? []
        : CmConfigReader.Read(former).Definition is { } from && CmConfigReader.Read(text).Definition is { } to
            ? DefinitionChanges.Between(from, to)
        : ["this release cannot compare it with the one before"];
}
