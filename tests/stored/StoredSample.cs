using System.Formats.Tar;
using System.IO.Compression;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Drcm.Tests.Stored;

/// <summary>Files that an earlier release has stored, unpacked into a directory (see README.md in this
/// folder).</summary>
/// <param name="directory">Contains <c>nodes</c> and <c>printed</c> after unpacking.</param>
internal sealed class StoredSample(string directory)
{
    /// <summary>Three nodes with their complete logs, from release 370a1c6.</summary>
    public const string Three = "1/three";

    /// <summary>Two nodes whose log begins with a snapshot, from release 370a1c6.</summary>
    public const string Pair = "1/pair";

    /// <summary>As <see cref="Three"/>, from release 7c04e8ed: with a group, and with wishes of operators.</summary>
    public const string SecondThree = "2/three";

    /// <summary>As <see cref="Pair"/>, from release 7c04e8ed: the wishes are in the snapshot.</summary>
    public const string SecondPair = "2/pair";

    /// <summary>As <see cref="SecondThree"/>, from release fc604ebd: with checks, a stop with an end, and an address in
    /// maintenance.</summary>
    public const string ThirdThree = "3/three";

    /// <summary>As <see cref="SecondPair"/>, from release fc604ebd: the checks and the new wishes are in the
    /// snapshot.</summary>
    public const string ThirdPair = "3/pair";

    /// <summary>As <see cref="ThirdThree"/>, from release a082b0a6.</summary>
    public const string FourthThree = "4/three";

    /// <summary>As <see cref="ThirdPair"/>, from release a082b0a6.</summary>
    public const string FourthPair = "4/pair";

    /// <summary>Three nodes with a replicated PostgreSQL and a replicated directory, from release a082b0a6.</summary>
    public const string FourthDatabase = "4/database";

    /// <summary>As <see cref="FourthThree"/>, from release 1fe58019.</summary>
    public const string FifthThree = "5/three";

    /// <summary>As <see cref="FourthPair"/>, from release 1fe58019.</summary>
    public const string FifthPair = "5/pair";

    /// <summary>As <see cref="FourthDatabase"/>, from release 1fe58019: with data that are set aside, and with the
    /// versions of the directory.</summary>
    public const string FifthDatabase = "5/database";

    public static ImmutableArray<string> All { get; } =
    [
        Three,
        Pair,
        SecondThree,
        SecondPair,
        ThirdThree,
        ThirdPair,
        FourthThree,
        FourthPair,
        FourthDatabase,
        FifthThree,
        FifthPair,
        FifthDatabase,
    ];

    /// <summary>Boot ID of the host on which the daemons wrote the run directories.</summary>
    public const string BootId = "sample";

    /// <param name="directory">An existing directory without such files.</param>
    public static StoredSample Unpack(string name, string directory)
    {
        using var packed = File.OpenRead(Path.Combine(Here(), $"{name}.tar.br"));
        using var plain = new BrotliStream(packed, CompressionMode.Decompress);
        TarFile.ExtractToDirectory(plain, directory, overwriteFiles: false);
        return new StoredSample(directory);
    }

    /// <summary>Names of the nodes, in order.</summary>
    public IReadOnlyList<string> Nodes =>
        [
            .. Directory
                .GetDirectories(Path.Combine(directory, "nodes"))
                .Select(d => Path.GetFileName(d))
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>Directory of a node, with <c>cm.cfg</c>, <c>.auth</c>, <c>spool</c> and <c>run</c>.</summary>
    public string DirectoryOf(string node) => Path.Combine(directory, "nodes", node);

    public string SpoolOf(string node) => Path.Combine(DirectoryOf(node), "spool");

    public string RunOf(string node) => Path.Combine(DirectoryOf(node), "run");

    /// <summary>JSON output of that release: <c>status</c>, and for each node <c>n1-verify</c>, <c>n1-inspect</c> and
    /// <c>n1-audit</c>.</summary>
    public JsonElement Printed(string name)
    {
        // Release a082b0a6 printed these two passphrases, and later releases have to hide them.
        var text = File.ReadAllText(Path.Combine(directory, "printed", $"{name}.json"))
            .Replace("sample-phrase", "***", StringComparison.Ordinal)
            .Replace("second-phrase", "***", StringComparison.Ordinal);
        using var json = JsonDocument.Parse(text);
        return json.RootElement.Clone();
    }

    private static string Here([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
