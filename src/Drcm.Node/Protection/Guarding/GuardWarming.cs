using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Network;
using Drcm.Node.Host.Watchdog;
using Drcm.StateMachine.Leases.Guarding;

namespace Drcm.Node.Protection.Guarding;

/// <summary>Compiles and binds at the start the code that is needed at the deadline, so that neither the compiler nor a
/// disk can delay it then.</summary>
internal static unsafe class GuardWarming
{
    private static readonly Type[] Types =
    [
        typeof(GuardCore),
        typeof(GuardLoop),
        typeof(GuardEffects),
        typeof(GuardTable),
        typeof(StopScripts),
        typeof(GuardLog),
        typeof(GuardMemory),
        typeof(GroupKiller),
        typeof(FollowedProcess),
        typeof(ProcessStat),
        typeof(AddressRemoval),
        typeof(SourceRoutes),
        typeof(RawNetlink),
        typeof(NetlinkRequest),
        typeof(NetlinkAttributes),
        typeof(NetlinkMessage),
        typeof(RawPosix),
        typeof(Posix),
        typeof(Descriptor),
        typeof(HostFence),
        typeof(WatchdogDevice),
        typeof(WatchdogDriver),
        typeof(SysrqTrigger),
        typeof(GuardedPrimaries),
        typeof(PrimaryTable),
        typeof(PrimaryDeadline),
    ];

    public static void Run()
    {
        // In a package, everything is compiled and bound in advance.
        if (RuntimeFeature.IsDynamicCodeCompiled)
            Compile();
        Rehearse();
        GC.Collect();
    }

    [UnconditionalSuppressMessage(
        "Trimming",
        "IL2065",
        Justification = "Only where there is a compiler at run time, and there nothing is trimmed."
    )]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "The same, as the analyzer sees it.")]
    private static void Compile()
    {
        const BindingFlags all =
            BindingFlags.Static
            | BindingFlags.Instance
            | BindingFlags.Public
            | BindingFlags.NonPublic
            | BindingFlags.DeclaredOnly;
        foreach (var type in Types)
        {
            foreach (var method in type.GetMethods(all))
            {
                if (!method.IsAbstract && !method.ContainsGenericParameters)
                    RuntimeHelpers.PrepareMethod(method.MethodHandle);
            }
        }
        Marshal.PrelinkAll(typeof(RawPosix));
        Marshal.PrelinkAll(typeof(Posix));
    }

    /// <summary>Runs the code paths without an effect: the addresses of an empty table, a process that cannot
    /// exist.</summary>
    private static void Rehearse()
    {
        using (var nothing = new GuardTable())
            new AddressRemoval(nothing).Remove();
        _ = GroupKiller.EndGroup(int.MaxValue, 0);
        _ = GroupKiller.IsSame(Environment.ProcessId, 0);
    }
}
