using System.Text.Json.Serialization;
using Drcm.StateMachine.Commands;

namespace Drcm.StateMachine.Views.Protocol.Requests;

/// <summary>A request to a daemon, over its control socket or from another node.</summary>
/// <remarks>Any program may send one, so a field that the sender can leave out is nullable.</remarks>
[JsonConverter(typeof(RequestConverter))]
public abstract record ControlRequest
{
    private readonly string _command;

    protected ControlRequest(string command) => _command = command;

    /// <summary>The word of the request in <see cref="ControlProtocol"/>.</summary>
    public virtual string Command => _command;

    /// <summary>The fields as they have arrived; null: this program has made the request. They are all forwarded,
    /// because the leader may run a newer release that uses more of them.</summary>
    internal WireRequest? Received { get; init; }

    /// <summary>Compares without <see cref="Received"/>, so a request equals the one that was sent.</summary>
    public virtual bool Equals(ControlRequest? other) =>
        other is not null && EqualityContract == other.EqualityContract && Command == other.Command;

    public override int GetHashCode() => _command.Length;
}

/// <summary>A request whose effect can end by itself at a certain time.</summary>
public abstract record ExpiringRequest : ControlRequest
{
    protected ExpiringRequest(string command)
        : base(command) { }

    /// <summary>When the effect ends; null: only when an operator ends it.</summary>
    public RequestEnd? End { get; init; }

    public override string Command => End is null ? base.Command : ControlProtocol.WithEnd(base.Command);
}

/// <summary>The time at which the effect of a request ends.</summary>
/// <param name="SentAt">If set, the span from this time on counts, and the sender's clock does not matter.</param>
public sealed record RequestEnd(DateTimeOffset Until, DateTimeOffset? SentAt = null)
{
    public static RequestEnd After(TimeSpan duration, DateTimeOffset now) => new(now + duration, now);
}

/// <summary>A request whose command this release does not know.</summary>
public sealed record UnknownRequest(string Command) : ControlRequest(Command);

/// <summary>A request to the leader that lacks a field without which its record cannot be made.</summary>
/// <param name="WhyNot">The sentence of the refusal.</param>
public sealed record IncompleteRequest(string Command, string WhyNot) : ControlRequest(Command)
{
    public const string NoJob = "there is no job with its slot in the request";
}
