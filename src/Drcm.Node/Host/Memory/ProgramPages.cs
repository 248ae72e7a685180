using System.Runtime.InteropServices;

namespace Drcm.Node.Host.Memory;

/// <summary>Most of the program runs only at the start or rarely, but stays in memory until the kernel learns that it
/// is not needed. That is half of a daemon's resident memory.</summary>
internal static partial class ProgramPages
{
    private const string Mappings = "/proc/self/smaps";

    /// <summary>madvise(2): the kernel reads the pages from the file again when they are used.</summary>
    private const int DontNeed = 4;

    /// <summary>Returns all pages of the program, and the code of the libraries. Pages in use come back when they are
    /// needed, from the kernel's cache and not from a disk.</summary>
    public static void GiveBack()
    {
        // A kernel that was built without these figures keeps the pages in memory.
        BestEffort.Do(() =>
        {
            foreach (var mapping in Unchanged(File.ReadLines(Mappings), Environment.ProcessPath ?? ""))
                _ = madvise(mapping.Start, mapping.Length, DontNeed);
        });
    }

    /// <summary>Parts of memory that are read-only and unchanged since they were loaded, so that the kernel can read
    /// them from the file again. For libraries, only their code: other parts may still change while a library is
    /// loaded.</summary>
    internal static IReadOnlyList<(nuint Start, nuint Length)> Unchanged(IEnumerable<string> smaps, string program)
    {
        var found = new List<(nuint, nuint)>();
        (nuint, nuint)? candidate = null;
        var isUnchanged = false;
        foreach (var line in smaps)
        {
            var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (words[0].EndsWith(':'))
            {
                if (words[0] is "Anonymous:" or "Swap:")
                    isUnchanged &= words[1] == "0";
                continue;
            }
            Close();
            var isOfFile = words is [_, ['r', '-', _, 'p'], _, _, not "0", ..];
            candidate =
                isOfFile && (words[1][2] == 'x' || line.EndsWith($" {program}", StringComparison.Ordinal))
                    ? Range(words[0])
                    : null;
            isUnchanged = true;
        }
        Close();
        return found;

        void Close()
        {
            if (candidate is { } mapping && isUnchanged)
                found.Add(mapping);
        }
    }

    private static (nuint Start, nuint Length) Range(string text)
    {
        var ends = text.Split('-')
            .Select(e => nuint.Parse(e, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture))
            .ToArray();
        return (ends[0], ends[1] - ends[0]);
    }

    [LibraryImport("libc", EntryPoint = "madvise")]
    private static partial int madvise(nuint address, nuint length, int advice);
}
