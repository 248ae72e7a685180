using System.Security.Cryptography;
using Drcm.StateMachine.Views.Protocol.Joining;

namespace Drcm.Node.Service.Joining;

/// <summary>The invitations of this node. They exist only in its memory. Not thread-safe.</summary>
internal sealed class Invitations(TimeProvider clock)
{
    /// <summary>Wrong tokens that end all open invitations. It also limits their events.</summary>
    public const int WrongMax = 5;

    /// <summary>Enough to add a rack at once.</summary>
    public const int OpenMax = 32;

    /// <summary>Those that have ended are remembered, so that a refusal can say why.</summary>
    private const int KnownMax = 2 * OpenMax;

    private readonly List<Ticket> _tickets = [];
    private int _wrong;

    public int OpenCount => _tickets.Count(t => WhyEnded(t) is null);

    /// <param name="actor">Who invites: <c>operator:NAME</c>.</param>
    public Ticket Open(string actor, TimeSpan life)
    {
        if (OpenCount == 0)
            _wrong = 0;
        if (_tickets.Count >= KnownMax && _tickets.Find(t => WhyEnded(t) is not null) is { } oldest)
            _tickets.Remove(oldest);
        var secret = RandomNumberGenerator.GetBytes(InvitationToken.PartBytes);
        _tickets.Add(new Ticket(secret, actor, clock.GetTimestamp(), life));
        return _tickets[^1];
    }

    /// <returns>Null: this node knows no such token.</returns>
    public Ticket? Find(byte[] secret) => _tickets.Find(t => CryptographicOperations.FixedTimeEquals(t.Secret, secret));

    public TimeSpan Remaining(Ticket ticket) => ticket.Life - clock.GetElapsedTime(ticket.OpenedAt);

    /// <returns>What follows "the token" in a sentence; null: this host may use it.</returns>
    public string? WhyNot(Ticket? ticket, string host) =>
        ticket is null
            ? "is wrong"
            : WhyEnded(ticket) ?? ((ticket.Host ?? host) == host ? null : "was used by another host");

    /// <returns>Whether that has ended all invitations.</returns>
    public bool CountWrong()
    {
        if (++_wrong < WrongMax)
            return false;
        foreach (var ticket in _tickets.Where(t => WhyEnded(t) is null))
            ticket.IsWithdrawn = true;
        return true;
    }

    private string? WhyEnded(Ticket ticket) =>
        ticket.IsUsed ? "was used already"
        : ticket.IsWithdrawn ? $"has ended after {WrongMax} wrong tokens"
        : Remaining(ticket) <= TimeSpan.Zero ? "has expired"
        : null;
}

/// <summary>One invitation.</summary>
internal sealed class Ticket(byte[] secret, string actor, long openedAt, TimeSpan life)
{
    public byte[] Secret => secret;

    public string Actor => actor;

    public long OpenedAt => openedAt;

    public TimeSpan Life => life;

    public bool IsWithdrawn { get; set; }

    /// <summary>The only host that may use the token; null: none has got the key yet.</summary>
    public string? Host { get; set; }

    /// <summary>What that host has got.</summary>
    public JoinPlan? Plan { get; set; }

    /// <summary>The newest attempt to add its node. It continues if the connection is lost.</summary>
    public Task<GuestAnswer>? Adding { get; set; }

    public bool IsUsed { get; set; }
}
