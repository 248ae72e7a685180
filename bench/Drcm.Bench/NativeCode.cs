using System.Diagnostics;

namespace Drcm.Bench;

/// <summary>The compiled C# functions of a daemon that <c>make</c> has built.</summary>
/// <param name="Address">Where they begin in the program.</param>
/// <param name="Functions">Names by their offsets from there.</param>
internal sealed record NativeCode(long Address, IReadOnlyDictionary<int, string> Functions)
{
    private const string Section = "__managedcode";

    /// <summary>The program has no names; the object file that it was linked from has them.</summary>
    private const string ObjectFile = "../build/obj/Drcm.Node/release_linux-x64/native/drcmd.o";

    public static NativeCode Of(string program) =>
        new(
            Hex(Dump("--section-headers", program).First(row => row is [_, Section, ..])[3]),
            Dump("--syms", Path.Combine(Path.GetDirectoryName(program)!, ObjectFile))
                .Where(row => row is [_, _, "F", Section, ..])
                .DistinctBy(row => row[0])
                .ToDictionary(row => (int)Hex(row[0]), row => row[^1])
        );

    private static long Hex(string digits) => long.Parse(digits, NumberStyles.AllowHexSpecifier);

    private static IEnumerable<string[]> Dump(string what, string file)
    {
        using var objdump = Process.Start(
            new ProcessStartInfo("objdump", [what, "--section", Section, file])
            {
                UseShellExecute = false,
                RedirectStandardOutput = true,
            }
        )!;
        while (objdump.StandardOutput.ReadLine() is { } line)
            yield return line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
    }
}
