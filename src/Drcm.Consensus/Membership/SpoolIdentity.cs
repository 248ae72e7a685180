using Drcm.Consensus.Storage;

namespace Drcm.Consensus.Membership;

/// <summary>The identity of a spool (O12). It is created together with the spool, in the file <c>identity</c>. If it
/// changes, the spool was replaced.</summary>
public static class SpoolIdentity
{
    private const string FileName = "identity";

    /// <exception cref="LogDamagedException">The file exists but contains no identity.</exception>
    /// <exception cref="IOException">The file cannot be read or written.</exception>
    public static Guid ReadOrMake(string spoolDirectory)
    {
        var path = Path.GetFullPath(Path.Combine(spoolDirectory, FileName));
        if (File.Exists(path))
        {
            return Guid.TryParseExact(File.ReadAllText(path).Trim(), "D", out var known)
                ? known
                : throw new LogDamagedException($"{path}: is not an identity; {Remedies.CopyFromOthers}");
        }

        Directory.CreateDirectory(spoolDirectory);
        var made = Guid.NewGuid();
        new DiskFiles().Replace(path, System.Text.Encoding.ASCII.GetBytes($"{made:D}\n"));
        return made;
    }
}
