using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts.Native;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>Gives the calling thread the groups of an account, until it is disposed. Without root, it changes nothing.
/// <c>FileOwner</c> uses it, so that the daemon accesses PostgreSQL's files with the supplementary groups of their Unix
/// owner instead of root's.</summary>
internal sealed unsafe partial class ThreadGroups : IDisposable
{
    private const int GroupsMax = 1024;

    /// <summary>Cache of each account's groups: a directory service may be slow, and a takeover cannot wait for it. New
    /// groups count after a restart of the daemon.</summary>
    private static readonly ConcurrentDictionary<Account, uint[]> Known = [];

    private readonly uint[]? _former;

    public ThreadGroups(Account account)
    {
        if (Posix.EffectiveUser() != 0 || account.User == 0)
            return;
        var groups = stackalloc uint[GroupsMax];
        if (GetGroups(GroupsMax, groups) is not (>= 0 and var count))
            return;
        _former = new Span<uint>(groups, count).ToArray();
        Set(Known.GetOrAdd(account, GroupsOf));
    }

    public void Dispose()
    {
        if (_former is not null)
            Set(_former);
    }

    private static uint[] GroupsOf(Account account)
    {
        var groups = stackalloc uint[GroupsMax];
        var count = GroupsMax;
        _ = GetGroupList(account.Name, account.Group, groups, &count);
        return new Span<uint>(groups, Math.Min(count, GroupsMax)).ToArray();
    }

    private static void Set(uint[] groups)
    {
        fixed (uint* first = groups)
            _ = RawPosix.SetThreadGroups(groups.Length, first);
    }

    [LibraryImport("libc", EntryPoint = "getgroups")]
    private static partial int GetGroups(int count, uint* groups);

    [LibraryImport("libc", EntryPoint = "getgrouplist", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int GetGroupList(string user, uint group, uint* groups, int* count);
}
