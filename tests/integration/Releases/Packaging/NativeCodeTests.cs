using System.Diagnostics;
using System.Runtime.InteropServices;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>The machine code of the packaged programs.</summary>
[Calm]
public sealed class NativeCodeTests
{
    private const byte LongJump = 0xE9,
        ShortJump = 0xEB,
        PopFramePointer = 0x5D;

    /// <summary>The runtime does not recognise such an end of a function. If it stops the thread there for a garbage
    /// collection, it later overwrites a word of the stack (docs/internals/adr/0008-native-programs.md).</summary>
    [Theory]
    [InlineData("drcmd")]
    [InlineData("guard/drcmd")]
    [InlineData("drcm")]
    public async Task Functions_NoneEndsWithAJumpToItsOwnStart(string name)
    {
        Assert.SkipUnless(
            TestPrograms.ArePackaged && RuntimeInformation.OSArchitecture == Architecture.X64,
            "needs native programs for x86-64: make, and DRCM_PROGRAMS"
        );
        var program = Path.Combine(Path.GetDirectoryName(TestPrograms.Daemon)!, name);
        var file = await File.ReadAllBytesAsync(program, TestContext.Current.CancellationToken);
        var sections = await SectionsAsync(program);
        var (code, starts) = (sections["__managedcode"], Starts(file, sections[".eh_frame_hdr"].At));

        var functions = starts
            .Zip(starts.Skip(1))
            .Where(f => f.First >= code.At && f.Second <= code.At + code.Bytes)
            .ToArray();

        Assert.InRange(functions.Length, 1000, int.MaxValue);
        // The same bytes can be inside another instruction, such as in the distance of a call.
        foreach (var (start, end) in functions.Where(f => JumpsToItsStart(file.AsSpan(f.First..f.Second))))
        {
            var text = await DumpAsync(
                "--disassemble",
                "--no-show-raw-insn",
                $"--start-address={start}",
                $"--stop-address={end}",
                program
            );
            Assert.Contains($"{start:x}:", text, StringComparison.Ordinal);
            Assert.DoesNotMatch($@"pop +%rbp\n.*\sjmp +{start:x} ", text);
        }
    }

    private static bool JumpsToItsStart(ReadOnlySpan<byte> function)
    {
        for (var at = 1; at + 2 <= function.Length; at++)
        {
            if (function[at - 1] != PopFramePointer)
                continue;
            if (function[at] == ShortJump && at + 2 + (sbyte)function[at + 1] == 0)
                return true;
            if (
                function[at] == LongJump
                && at + 5 <= function.Length
                && at + 5 + BitConverter.ToInt32(function[(at + 1)..]) == 0
            )
                return true;
        }
        return false;
    }

    /// <summary>The unwinder's table: four bytes of formats, a pointer, a count, and two offsets for each
    /// function.</summary>
    private static int[] Starts(byte[] file, int table) =>
        [
            .. Enumerable
                .Range(0, BitConverter.ToInt32(file, table + 8))
                .Select(i => table + BitConverter.ToInt32(file, table + 12 + (8 * i))),
        ];

    /// <summary>For code and its tables, the place in the file is also the address.</summary>
    private static async Task<Dictionary<string, (int At, int Bytes)>> SectionsAsync(string program)
    {
        var text = await DumpAsync("--section-headers", program);
        return text.Split('\n')
            .Select(l => l.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(row => row.Length == 7 && char.IsAsciiDigit(row[0][0]))
            .ToDictionary(
                row => row[1],
                row => (Convert.ToInt32(row[5], 16), Convert.ToInt32(row[2], 16)),
                StringComparer.Ordinal
            );
    }

    private static async Task<string> DumpAsync(params string[] words)
    {
        using var objdump = Process.Start(
            new ProcessStartInfo("objdump", words) { UseShellExecute = false, RedirectStandardOutput = true }
        )!;
        return await objdump.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
    }
}
