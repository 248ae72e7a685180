using System.Buffers.Text;
using System.Security.Cryptography;

namespace Drcm.StateMachine.Views.Protocol.Joining;

/// <summary>What an operator carries from a node to a new host: docs/internals/adr/0012-joining.md.</summary>
/// <param name="secret">Random; with it, the node recognises the new host.</param>
/// <param name="pin">With it, the new host recognises the node.</param>
public sealed class InvitationToken(byte[] secret, byte[] pin)
{
    /// <summary>Bytes of the secret, and of the pin.</summary>
    public const int PartBytes = 16;

    public const int Chars = 44;

    /// <summary>The first byte. It also keeps a token from beginning with a dash, as an option does.</summary>
    private const byte Format = 1;

    /// <summary>The longest life of an invitation.</summary>
    public static TimeSpan LifeMax { get; } = TimeSpan.FromMinutes(15);

    public ReadOnlySpan<byte> Secret => secret;

    /// <summary>Not <c>ToString</c>, so that no message gets it by mistake.</summary>
    public string Text => Base64Url.EncodeToString([Format, .. secret, .. pin]);

    /// <returns>Null: the text is no token.</returns>
    public static InvitationToken? Read(string text) =>
        text.Length == Chars
        && Base64Url.IsValid(text, out var length)
        && length == 1 + (2 * PartBytes)
        && Base64Url.DecodeFromChars(text) is [Format, .. var parts]
            ? new InvitationToken(parts[..PartBytes], parts[PartBytes..])
            : null;

    /// <param name="publicKey">The SubjectPublicKeyInfo of a certificate.</param>
    public static byte[] PinOf(ReadOnlySpan<byte> publicKey) => SHA256.HashData(publicKey)[..PartBytes];

    /// <inheritdoc cref="PinOf"/>
    public bool IsOf(ReadOnlySpan<byte> publicKey) => PinOf(publicKey).AsSpan().SequenceEqual(pin);
}

/// <summary>The answer to <see cref="ControlProtocol.NodeInvite"/>.</summary>
/// <param name="Address">Of the inviting node; with its port, unless that is the usual one.</param>
public sealed record Invitation(string Address, string Token, DateTimeOffset Until);
