using Drcm.StateMachine.Configuration.Stored;

namespace Drcm.StateMachine.Commands;

/// <summary>A cm.cfg that somebody edited after the configuration in force was applied.</summary>
/// <param name="Definition">The file's configuration as canonical text.</param>
/// <param name="File">Text of the file, unchanged.</param>
/// <param name="After">Index of the configuration that was in force.</param>
public sealed record EditedFile(string Definition, string File, LogIndex After)
{
    public string Digest { get; } = ConfigDigest.OfText(Definition);
}
