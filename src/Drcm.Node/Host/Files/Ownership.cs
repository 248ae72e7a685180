using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Drcm.Node.Host.Files;

/// <summary>User and group of a file. Hosts number their accounts differently, so these travel as <c>user:group</c>.
/// Both programs compile this file.</summary>
internal readonly unsafe partial record struct Ownership(uint User, uint Group)
{
    /// <summary>The C library answers in memory that its next call overwrites.</summary>
    private static readonly Lock Asking = new();

    /// <summary>An account without a name is written as its number, which no host finds.</summary>
    public string Names
    {
        get
        {
            lock (Asking)
                return $"{NameOf(UserWith(User), User)}:{NameOf(GroupWith(Group), Group)}";
        }
    }

    /// <exception cref="IOException">The file cannot be found.</exception>
    public static Ownership Of(string path)
    {
        // statx(2)
        const int currentDirectory = -100,
            noFollow = 0x100,
            wanted = 0x18,
            words = 64,
            user = 5,
            group = 6;
        var answer = stackalloc uint[words];
        Check(Status(currentDirectory, path, noFollow, wanted, answer), path);
        return new Ownership(answer[user], answer[group]);
    }

    /// <returns>Null: this host lacks the user or the group.</returns>
    public static Ownership? Find(string names)
    {
        if (names.Split(':') is not [var userName, var groupName])
            return null;
        lock (Asking)
        {
            var user = UserNamed(userName);
            var group = GroupNamed(groupName);
            return user is null || group is null ? null : new Ownership(user->Number, group->Number);
        }
    }

    /// <exception cref="IOException">The kernel refuses it.</exception>
    public void GiveTo(SafeFileHandle file) => Check(Change(file, User, Group), $"the change of owner to {Names}");

    private static string NameOf(Entry* entry, uint number) =>
        entry is null ? $"{number}" : Marshal.PtrToStringUTF8(entry->Name)!;

    private static void Check(int result, string path)
    {
        if (result != 0)
            throw new IOException($"{path}: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Status(int directory, string path, int flags, uint mask, uint* answer);

    [LibraryImport("libc", EntryPoint = "fchown", SetLastError = true)]
    private static partial int Change(SafeFileHandle file, uint user, uint group);

    [LibraryImport("libc", EntryPoint = "getpwuid")]
    private static partial Entry* UserWith(uint number);

    [LibraryImport("libc", EntryPoint = "getgrgid")]
    private static partial Entry* GroupWith(uint number);

    [LibraryImport("libc", EntryPoint = "getpwnam", StringMarshalling = StringMarshalling.Utf8)]
    private static partial Entry* UserNamed(string name);

    [LibraryImport("libc", EntryPoint = "getgrnam", StringMarshalling = StringMarshalling.Utf8)]
    private static partial Entry* GroupNamed(string name);

    /// <summary>The beginning of both <c>struct passwd</c> and <c>struct group</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Entry
    {
        internal nint Name;
        internal nint Password;
        internal uint Number;
    }
}
