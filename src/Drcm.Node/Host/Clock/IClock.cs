namespace Drcm.Node.Host.Clock;

/// <summary>The two times that a node decides by. Any thread.</summary>
internal interface IClock
{
    /// <summary>The time that leases are counted in. Never goes back.</summary>
    TimeSpan Now { get; }

    /// <summary>The time for people: it may jump.</summary>
    DateTimeOffset Wall { get; }
}
