using System.Runtime.InteropServices;
using Drcm.Node.Host.Files;
using Drcm.Node.Host.Scripts.Native;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>Reads and writes a database's files with the rights of the account that owns them. Root's rights would be
/// unsafe, because that account can replace any of its files with a symbolic link.</summary>
internal static partial class FileOwner
{
    /// <exception cref="DatabaseException">The file or the account does not exist.</exception>
    public static Account Of(string path)
    {
        var id = FileFacts.Of(path)?.User ?? throw new DatabaseException($"{path} does not exist");
        return Accounts.TryFindUser(id, out var account)
            ? account
            : throw new DatabaseException($"{path} belongs to user {id}, who has no account here; create it");
    }

    /// <summary>Gives the file to the account. Without root, it belongs to the right account already.</summary>
    public static void Give(string path, Account account) => _ = GiveUnfollowed(path, account.User, account.Group);

    /// <summary>Runs file operations with the user and the groups of the account.</summary>
    /// <param name="work">Uses files only, and stays on this thread.</param>
    /// <exception cref="IOException">The work has failed, or the account may not do it.</exception>
    public static T Read<T>(this Account owner, Func<T> work)
    {
        using var groups = new ThreadGroups(owner);
        var (group, user) = (SetFileGroup(owner.Group), SetFileUser(owner.User));
        try
        {
            return work();
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException($"{e.Message} The account {owner.Name} needs that access", e);
        }
        finally
        {
            _ = SetFileUser(user);
            _ = SetFileGroup(group);
        }
    }

    /// <inheritdoc cref="Read{T}"/>
    public static void Do(this Account owner, Action work) =>
        owner.Read(() =>
        {
            work();
            return true;
        });

    /// <summary>Stores a file. As with PostgreSQL's own, the group may read it if it may read the directory: backups
    /// may rely on that.</summary>
    /// <exception cref="IOException">Not stored; the former content is still in place.</exception>
    public static void Store(this Account owner, string path, byte[] content) =>
        owner.Do(() =>
        {
            var mode =
                UnixFileMode.UserRead
                | UnixFileMode.UserWrite
                | (File.GetUnixFileMode(Path.GetDirectoryName(path)!) & UnixFileMode.GroupRead);
            DurableFile.Replace(path, content, made => File.SetUnixFileMode(made, mode));
        });

    /// <inheritdoc cref="Store(Account, string, byte[])"/>
    public static void Store(this Account owner, string path, string text) =>
        owner.Store(path, Encoding.UTF8.GetBytes(text));

    /// <summary>Stores a file that only the account may read. libpq ignores a file with passwords otherwise.</summary>
    /// <exception cref="IOException">Not stored; the former content is still in place.</exception>
    public static void StoreSecret(this Account owner, string path, string text) =>
        owner.Do(() => DurableFile.Replace(path, Encoding.UTF8.GetBytes(text)));

    /// <returns>Empty: the account cannot read the file.</returns>
    public static string TextOf(this Account owner, string path) =>
        BestEffort.Read(() => owner.Read(() => File.ReadAllText(path)), "");

    /// <summary>Creates a folder that only the account can use. Its parent may belong to root.</summary>
    /// <exception cref="IOException">It cannot be made.</exception>
    public static void MakeFolder(this Account owner, string path)
    {
        const UnixFileMode mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        if (Directory.Exists(path) || BestEffort.Do(() => owner.Do(() => Directory.CreateDirectory(path, mode))))
            return;
        RootWork.At(path, open =>
        {
            Directory.CreateDirectory(open, mode);
            Give(open, owner);
        });
    }

    [LibraryImport("libc", EntryPoint = "lchown", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int GiveUnfollowed(string path, uint user, uint group);

    /// <summary>Sets the user for file access, for the calling thread only.</summary>
    /// <returns>The former user.</returns>
    [LibraryImport("libc", EntryPoint = "setfsuid")]
    private static partial uint SetFileUser(uint user);

    [LibraryImport("libc", EntryPoint = "setfsgid")]
    private static partial uint SetFileGroup(uint group);
}
