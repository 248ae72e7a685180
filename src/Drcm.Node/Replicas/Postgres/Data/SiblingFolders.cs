using System.Runtime.InteropServices;
using Drcm.Node.Host.Files;
using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Folders beside the data directory, with its name and an ending.</summary>
internal static partial class SiblingFolders
{
    private const int CurrentDirectory = -100;
    private const uint Exchange = 2;

    /// <summary>Overlay file systems cannot rename directories of a lower layer, and some others cannot exchange two.</summary>
    private static readonly int[] NotExchanged = [18, 22, 38];

    private static readonly TimeSpan MovePatience = TimeSpan.FromHours(24);

    public static string Of(DatabaseFiles files, string ending) => $"{files.Data}.{ending}";

    /// <summary>For the names of new folders.</summary>
    public static string Now => DateTime.UtcNow.ToString("yyyyMMdd-HHmmss", CultureInfo.InvariantCulture);

    /// <summary>The path, with a number if something has that name.</summary>
    public static string Unused(string path) => Enumerable.Range(1, int.MaxValue).Select(n => n == 1 ? path : $"{path}-{n}")
        .First(p => FileFacts.Of(p, followsLink: false) is null);

    /// <summary>Renames a file, a link or a folder, and flushes that.</summary>
    /// <exception cref="IOException">It has its former name.</exception>
    public static void Move(string from, string to)
    {
        if (!TryMove(from, to)) throw new IOException($"{from} cannot be moved to {to}: {Posix.Describe(Marshal.GetLastPInvokeError())}");
    }

    /// <returns>False: it has its former name.</returns>
    /// <exception cref="IOException">The new name is not flushed.</exception>
    public static bool TryMove(string from, string to)
    {
        if (Rename(CurrentDirectory, from, CurrentDirectory, to, 0) != 0) return false;
        DurableFile.FlushDirectory(Path.GetDirectoryName(to)!);
        return true;
    }

    /// <summary>Exchanges two folders. At each moment, one of them has the name of the first.</summary>
    /// <exception cref="IOException">Both are as before.</exception>
    /// <exception cref="DatabaseException">The file system cannot exchange them, and the first could not be moved.</exception>
    public static async Task SwapAsync(string place, string other)
    {
        if (Rename(CurrentDirectory, other, CurrentDirectory, place, Exchange) != 0)
        {
            var error = Marshal.GetLastPInvokeError();
            if (NotExchanged.Contains(error))
            {
                await MoveAsync(place, $"{other}.away");
                Directory.Move(other, place);
                Directory.Move($"{other}.away", other);
                return;
            }
            throw new IOException($"{other} cannot take the place of {place}: {Posix.Describe(error)}; a mount point has to be above it");
        }
        DurableFile.FlushDirectory(Path.GetDirectoryName(place)!);
    }

    /// <summary>Copies the files if they cannot be renamed.</summary>
    private static Task MoveAsync(string from, string to) =>
        DatabasePrograms.RunHereAsync(["mv", "-T", "--", from, to], MovePatience, CancellationToken.None);

    [LibraryImport("libc", EntryPoint = "renameat2", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Rename(int fromDirectory, string from, int toDirectory, string to, uint flags);
}
