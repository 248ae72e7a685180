namespace Drcm.Node.Resources.Announcements;

/// <summary>Claims of other hosts to one address that this node holds, and when to react to them.</summary>
internal sealed class Claim
{
    /// <summary>The claim has not been answered yet.</summary>
    public bool IsOpen { get; set; }

    public byte[] Mac { get; set; } = [];

    public byte[] LoggedMac { get; set; } = [];

    public TimeSpan Due { get; set; }

    public TimeSpan NextLine { get; set; }

    public int Count { get; set; }

    public TimeSpan AnsweredAt { get; set; } = TimeSpan.MinValue / 2;

    public TimeSpan NextNotice { get; set; }
}
