using Drcm.Node.Host.Scripts.Native;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Host.Scripts;

/// <summary>The complete environment of a script: nothing is inherited from the daemon (docs/scripts.md, How scripts
/// are run).</summary>
internal static class ScriptEnvironment
{
    internal const string StandardPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private const string Language = "C.UTF-8";

    internal static ImmutableArray<string> Of(ScriptCall call, Account account) =>
        [
            "PATH=" + StandardPath,
            "HOME=" + account.Home,
            "USER=" + account.Name,
            "LOGNAME=" + account.Name,
            "SHELL=" + account.Shell,
            "LANG=" + Language,
            "DRCM_NODE=" + call.Context.Node,
            .. OfResource(call),
            "DRCM_REASON=" + call.Context.Reason.Replace('\0', ' '),
            .. call.Environment.Select(pair => pair.Replace('\0', ' ')),
            // The timeout of the action. Some agents limit their own waits to a little less.
            .. call.IsOcf
                ? [$"OCF_RESKEY_CRM_meta_timeout={(long)call.Timeout.TotalMilliseconds}"]
                : Array.Empty<string>(),
        ];

    private static ImmutableArray<string> OfResource(ScriptCall call) =>
        call.Resource == default
            ? []
            :
            [
                "DRCM_RESOURCE=" + call.Resource,
                "DRCM_ACTION=" + call.Action.Word(),
                "DRCM_TOKEN=" + call.Context.Token,
                .. OfExclusive(call),
            ];

    /// <summary>The rows of file systems have it themselves: for them, only their own exclusiveness counts.</summary>
    private static string[] OfExclusive(ScriptCall call) =>
        call.Context.IsAlone && call.Resource.Kind != ResourceKind.Filesystem ? ["DRCM_EXCLUSIVE=1"] : [];
}
