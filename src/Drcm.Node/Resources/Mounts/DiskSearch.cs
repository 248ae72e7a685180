using System.Runtime.InteropServices;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Mounts;

/// <summary>Finds disks as mount(8) does, with libblkid(3). It may read every disk of the host.</summary>
internal static partial class DiskSearch
{
    private const string Library = "libblkid.so.1";

    /// <summary>Path of the device; null: this host does not have that disk, or lacks the library.</summary>
    public static string? Find(DiskTag tag)
    {
        try
        {
            var found = Evaluate(tag.Name, tag.Value, 0);
            try
            {
                return Marshal.PtrToStringUTF8(found);
            }
            finally
            {
                Free(found);
            }
        }
        catch (Exception e) when (e is DllNotFoundException or EntryPointNotFoundException)
        {
            return null;
        }
    }

    [LibraryImport(Library, EntryPoint = "blkid_evaluate_tag", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint Evaluate(string token, string value, nint cache);

    [LibraryImport("libc", EntryPoint = "free")]
    private static partial void Free(nint memory);
}
