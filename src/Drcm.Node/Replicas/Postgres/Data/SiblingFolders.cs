using System.Runtime.InteropServices;
using Drcm.Node.Host.Files;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts.Native;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Spool.Safety;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Names, renames and swaps the folders beside PostgreSQL's data directory, which have its name plus a suffix.
/// A base backup or a restore is built in one and then swapped in, so a failed transfer leaves the present data intact.
/// Replaced data move to another. The account is the Unix user that owns the data.</summary>
internal static partial class SiblingFolders
{
    private const int CurrentDirectory = -100;
    private const uint Exchange = 2;

    /// <summary>The errors EXDEV, EINVAL and ENOSYS, after which a swap falls back to three moves. Overlay file systems
    /// cannot rename directories of a lower layer, and some others cannot exchange two.</summary>
    private static readonly int[] NotExchanged = [18, 22, 38];

    private static readonly TimeSpan MoveTimeout = TimeSpan.FromHours(24);

    public static string Of(DatabaseFiles files, string ending) => $"{files.Data}.{ending}";

    /// <summary>The present time in UTC, for the names of new folders.</summary>
    public static string Timestamp(TimeProvider time) =>
        time.GetUtcNow().ToString("yyyyMMdd-HHmmss", CultureInfo.InvariantCulture);

    /// <summary>The path, with a number if something has that name.</summary>
    public static string Unused(string path) =>
        Enumerable
            .Range(1, int.MaxValue)
            .Select(n => n == 1 ? path : $"{path}-{n}")
            .First(p => FileFacts.Of(p, followsLink: false) is null);

    /// <summary>Renames a file, a link or a folder, and flushes that.</summary>
    /// <exception cref="IOException">The rename has failed, or it is done but not flushed.</exception>
    public static void Move(string from, string to)
    {
        if (!TryMove(from, to))
            throw new IOException($"{from} cannot be moved to {to}: {Posix.Describe(Marshal.GetLastPInvokeError())}");
    }

    /// <returns>False: it has its former name.</returns>
    /// <exception cref="IOException">The new name is not flushed.</exception>
    public static bool TryMove(string from, string to)
    {
        if (Rename(CurrentDirectory, from, CurrentDirectory, to, 0) != 0)
            return false;
        DurableFile.FlushDirectory(Path.GetDirectoryName(to)!);
        return true;
    }

    /// <summary>Renames a folder of the account as root, because the folder above may be root's.</summary>
    /// <exception cref="IOException">The folder is not the account's, or the rename or its flush failed.</exception>
    public static void MoveOwned(Account owner, string from, string to) =>
        owner.WithOwned(from, source => RootWork.At(to, target =>
            {
                if (!TryMove(source, target))
                    throw new IOException($"{from} cannot be moved to {to}: {Marshal.GetLastPInvokeErrorMessage()}");
            }));

    /// <summary>Exchanges two folders of the account, atomically if the file system can. Otherwise it takes three
    /// moves, and <c>place</c> is missing between the first two. A failure or a crash undoes no move.</summary>
    /// <exception cref="IOException">A step has failed. The folders may be unchanged, partly moved, or exchanged but
    /// not flushed.</exception>
    /// <exception cref="DatabaseException">The file system cannot exchange them, and the first could not be
    /// moved.</exception>
    public static async Task SwapAsync(Account owner, Permit permit, string other)
    {
        var (place, error) = (permit.Path, 0);
        owner.WithOwned(place, first => owner.WithOwned(other, second =>
            {
                if (Rename(CurrentDirectory, second, CurrentDirectory, first, Exchange) != 0)
                    error = Marshal.GetLastPInvokeError();
                else
                    DurableFile.FlushDirectory(Path.GetDirectoryName(first)!);
            }));
        if (error == 0)
            return;
        if (!NotExchanged.Contains(error))
        {
            throw new IOException(
                $"{other} cannot take the place of {place}: {Posix.Describe(error)}; a mount point has to be above it"
            );
        }
        var away = $"{other}.away";
        await MoveAsync(owner, place, away);
        MoveOwned(owner, other, place);
        MoveOwned(owner, away, other);
    }

    /// <summary>Moves a folder with <c>mv</c>, which copies the files if they cannot be renamed. It reaches both parent
    /// folders through open descriptors.</summary>
    private static async Task MoveAsync(Account owner, string from, string to)
    {
        Descriptor? source = null,
            target = null;
        static Descriptor Above(string open) => Posix.Open(Path.GetDirectoryName(open)!, Posix.CloseOnExec, 0);
        static string In(Descriptor folder, string path) =>
            $"/proc/{Environment.ProcessId}/fd/{folder.DangerousGetHandle()}/{Path.GetFileName(path)}";
        try
        {
            owner.WithOwned(from, open => source = Above(open));
            RootWork.At(to, open => target = Above(open));
            _ = await DatabasePrograms.RunHereAsync(
                ["mv", "-T", "--", In(source!, from), In(target!, to)],
                MoveTimeout,
                CancellationToken.None
            );
        }
        finally
        {
            source?.Dispose();
            target?.Dispose();
        }
    }

    [LibraryImport("libc", EntryPoint = "renameat2", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Rename(int fromDirectory, string from, int toDirectory, string to, uint flags);
}
