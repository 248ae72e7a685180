namespace Drcm.StateMachine;

/// <summary>Bounds that more than one part relies on.</summary>
public static class Limits
{
    /// <summary>Longest text of a failure in reports and events: one or two terminal lines.</summary>
    public const int DetailCharsMax = 240;

    /// <summary>Most nodes of a cluster.</summary>
    public const int NodesMax = 128;

    /// <summary>Most slots of a cluster.</summary>
    public const int SlotsMax = 20_000;

    /// <summary>Most events that are decided in one batch; others wait for the next one. Keeps an entry far below the
    /// log's limit.</summary>
    public const int EventsPerBatchMax = 2_000;

    /// <summary>Most operator commands that wait for their decision.</summary>
    public const int PendingCommandsMax = 64;
}
