using Drcm.Node.Host.Scripts.Native;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.Service.Control;

/// <summary>One request on the control socket, as its handler sees it.</summary>
/// <param name="User">The user who asks, as reported by the kernel.</param>
/// <param name="Send">Sends one part of an answer that has several.</param>
/// <param name="CancelWhenGone">Cancels the source when the client leaves.</param>
internal sealed record ControlCall(
    ControlRequest Request,
    uint User,
    Func<ControlAnswer, CancellationToken, Task> Send,
    Func<CancellationTokenSource, Task> CancelWhenGone
)
{
    /// <summary><c>operator:NAME</c>.</summary>
    public string Actor =>
        Accounts.TryFindUser(User, out var account)
            ? $"operator:{account.Name}"
            : string.Create(CultureInfo.InvariantCulture, $"operator:{User}");

    /// <returns>The refusal that has ended the parts; null: all were sent.</returns>
    public async Task<ControlAnswer?> SendAllAsync(
        IEnumerable<ControlAnswer> parts,
        CancellationToken cancellationToken
    )
    {
        foreach (var part in parts)
        {
            if (part.Error is not null)
                return part;
            await Send(part, cancellationToken);
        }
        return null;
    }
}
