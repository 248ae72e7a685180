using Drcm.Node.Host.Files;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.Node.Spool.Storage;

/// <summary>The newest configuration that this node has read in the log, stored as the file <c>applied</c> in its
/// spool. At the next start, it shows whether somebody has edited cm.cfg since.</summary>
/// <param name="Index">Log index of the configuration.</param>
/// <param name="FileDigest">Digest of the text of this node's cm.cfg when the configuration took effect. It is not a
/// digest of the canonical text, because a later release may write that differently.</param>
/// <param name="Definition">The configuration as canonical text.</param>
internal sealed record AppliedConfiguration(LogIndex Index, string FileDigest, string Definition)
{
    private const string Name = "applied";
    private const string Format = "drcm-applied 1";

    /// <summary>Null: the file cannot be read, or a later release wrote it. Then an edited cm.cfg is only
    /// reported.</summary>
    public static AppliedConfiguration? Read(string spoolDir) =>
        BestEffort.Read(() => File.ReadAllText(Path.Combine(spoolDir, Name)), "").Split('\n', 4)
            is [Format, var index, var digest, var definition]
        && long.TryParse(index, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? new AppliedConfiguration(new LogIndex(number), digest, definition)
            : null;

    /// <summary>The configuration, for its ports and addresses; null: a later release wrote it.</summary>
    public ClusterDefinition? Places
    {
        get
        {
            try
            {
                return StoredText.Read(Definition);
            }
            catch (StoredTextException)
            {
                return null;
            }
        }
    }

    /// <exception cref="IOException">Not stored; the former file is unchanged.</exception>
    public void Write(string spoolDir) =>
        DurableFile.Replace(
            Path.Combine(spoolDir, Name),
            Encoding.UTF8.GetBytes(
                string.Create(CultureInfo.InvariantCulture, $"{Format}\n{Index.Value}\n{FileDigest}\n{Definition}")
            )
        );

    /// <summary>This node's cm.cfg, if it was edited since this configuration was stored; otherwise null.</summary>
    public EditedFile? EditedBy(NodeIdentity identity) =>
        ConfigDigest.OfText(identity.ConfigText) == FileDigest
            ? null
            : new EditedFile(CanonicalText.Render(identity.Definition), identity.ConfigText, Index);
}
