using Drcm.Node.Host.Files;
using Drcm.Node.Host.Scripts.Native;

namespace Drcm.Node.Host.Scripts;

/// <summary>Finds the programs and accounts of this host. Null: it has no such one.</summary>
/// <param name="isRecent">True: by <see cref="RecentAnswer"/>. False: as they are now, however long it takes.</param>
internal readonly struct HostLookup(bool isRecent)
{
    /// <summary>By its path, or in the standard directories of scripts.</summary>
    public string? Program(string name) =>
        Ask($"program {name}", () =>
            name.Contains('/', StringComparison.Ordinal)
                ? (File.Exists(name) ? name : null)
                : ScriptEnvironment.StandardPath.Split(':').Select(d => $"{d}/{name}").FirstOrDefault(File.Exists)
        );

    public DateTime ChangedAt(string path) => Ask($"time {path}", () => File.GetLastWriteTimeUtc(path));

    public bool HasDirectory(string path) => Ask($"directory {path}", () => Directory.Exists(path));

    public Account? User(string name) => Ask($"user {name}", () => Accounts.TryFindUser(name, out var it) ? it : null);

    public Account? User(uint id) => Ask($"uid {id}", () => Accounts.TryFindUser(id, out var it) ? it : null);

    public uint? Group(string name) =>
        Ask<uint?>($"group {name}", () => Accounts.TryFindGroup(name, out var id) ? id : null);

    private T Ask<T>(string question, Func<T> ask) => isRecent ? RecentAnswer.Of(question, ask) : ask();
}
