using System.Runtime.InteropServices;

namespace Drcm.Node.Host.Native;

/// <summary>Tells the run after <see cref="SameProcess.BeginAnew"/> why the log cannot be used. The note is in the
/// environment, so it needs no disk, and a daemon that an operator starts checks the log again.</summary>
internal static partial class LogDamageNote
{
    private const string Variable = "DRCM_LOG_DAMAGE";

    /// <summary>Uses the C library, because the runtime changes only its own copy of the environment.</summary>
    public static void Leave(string damage) => _ = Set(Variable, damage, overwrites: 1);

    /// <returns>Null: the previous run has left no note.</returns>
    public static string? Take()
    {
        var damage = Environment.GetEnvironmentVariable(Variable);
        if (damage is null)
            return null;
        Environment.SetEnvironmentVariable(Variable, null);
        _ = Unset(Variable);
        return damage;
    }

    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Set(string name, string value, int overwrites);

    [LibraryImport("libc", EntryPoint = "unsetenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Unset(string name);
}
