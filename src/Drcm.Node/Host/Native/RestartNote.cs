using System.Runtime.InteropServices;

namespace Drcm.Node.Host.Native;

/// <summary>Tells the run after <see cref="SameProcess.BeginAnew"/> why it was started. The note is in the environment,
/// so it needs no disk, and a daemon that an operator starts has none.</summary>
internal sealed partial class RestartNote(string variable)
{
    /// <summary>Why the log cannot be used.</summary>
    public static RestartNote LogDamage { get; } = new("DRCM_LOG_DAMAGE");

    /// <summary>Why a flush of the log has failed, on a disk that works again.</summary>
    public static RestartNote FailedFlush { get; } = new("DRCM_FAILED_FLUSH");

    /// <summary>Uses the C library, because the runtime changes only its own copy of the environment.</summary>
    public void Leave(string text) => _ = Set(variable, text, overwrites: 1);

    /// <returns>Null: the previous run has left no note.</returns>
    public string? Take()
    {
        var text = Environment.GetEnvironmentVariable(variable);
        if (text is null)
            return null;
        Environment.SetEnvironmentVariable(variable, null);
        _ = Unset(variable);
        return text;
    }

    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Set(string name, string value, int overwrites);

    [LibraryImport("libc", EntryPoint = "unsetenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Unset(string name);
}
