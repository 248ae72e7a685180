using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Drcm.Node.Host.Files;

/// <summary>A folder that stays the same one while root works in it, whatever its owner renames meanwhile. Both
/// programs compile this file.</summary>
internal readonly partial struct OpenFolder(SafeFileHandle handle)
{
    private const int CloseOnExec = 0x80000;
    private const int NonBlocking = 0x800;

    /// <summary>O_DIRECTORY. The next bit is O_NOFOLLOW.</summary>
    private static readonly int OnlyFolder =
        RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? 0x4000 : 0x10000;

    public SafeFileHandle Handle => handle;

    /// <summary>Leads to this folder through its descriptor.</summary>
    public string Place => $"/proc/self/fd/{handle.DangerousGetHandle()}";

    public string this[string name] => $"{Place}/{name}";

    /// <summary>Does the work in <paramref name="folder"/>, which is <paramref name="root"/> or lies below it.
    /// </summary>
    /// <exception cref="IOException">A name below the root is a link or missing, or the work has failed.</exception>
    public static void Use(string root, string folder, Action<OpenFolder> work)
    {
        var open = Enter(root, OnlyFolder, root);
        try
        {
            foreach (var name in folder[root.Length..].Split('/', StringSplitOptions.RemoveEmptyEntries))
            {
                using var outer = open;
                open = Enter(new OpenFolder(outer)[name], OnlyFolder | (OnlyFolder << 1), folder);
            }
            new OpenFolder(open).Do(work, folder);
        }
        finally
        {
            open.Dispose();
        }
    }

    /// <summary>Takes permissions away from a file in this folder. A link is left alone.</summary>
    public void Restrict(string name, UnixFileMode taken)
    {
        if (Open(this[name], (OnlyFolder << 1) | NonBlocking | CloseOnExec) is not (>= 0 and var descriptor))
            return;
        using var file = new SafeFileHandle(descriptor, ownsHandle: true);
        if (File.GetUnixFileMode(file) is var mode && (mode & taken) != UnixFileMode.None)
            File.SetUnixFileMode(file, mode & ~taken);
    }

    /// <summary>Afterwards, the names in this folder survive a power cut.</summary>
    /// <exception cref="IOException">They may not.</exception>
    public void Flush()
    {
        if (FSync(handle) != 0)
            throw new IOException($"cannot flush the directory {Place}: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    private static SafeFileHandle Enter(string path, int flags, string shown) =>
        Open(path, flags | CloseOnExec) is >= 0 and var descriptor
            ? new SafeFileHandle(descriptor, ownsHandle: true)
            : throw new IOException($"{shown}: {Marshal.GetLastPInvokeErrorMessage()}");

    private void Do(Action<OpenFolder> work, string shown)
    {
        try
        {
            work(this);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new IOException(e.Message.Replace(Place, shown, StringComparison.Ordinal), e);
        }
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int FSync(SafeFileHandle folder);
}
