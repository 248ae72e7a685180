using System.Diagnostics.CodeAnalysis;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Protection.Guarding;

/// <summary>Packages have a second build of this program, <c>guard/drcmd</c>, from which the compiler has removed all
/// but the guard. The whole program would fill 15 MB of locked memory with tables that only the daemon needs.</summary>
internal static class SmallGuard
{
    private const string Switch = "Drcm.GuardAlone";

    [FeatureSwitchDefinition(Switch)]
    public static bool IsThisProgram => AppContext.TryGetSwitch(Switch, out var isSet) && isSet;

    /// <summary>Continues as that program. Returns if there is none.</summary>
    public static void Become() => _ = SameProcess.Become(Path.Combine(AppContext.BaseDirectory, "guard", "drcmd"));
}
