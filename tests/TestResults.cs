using System.Reflection;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Tests;

/// <summary>What a run leaves in <c>artifacts/tests</c>, or where <c>DRCM_RESULTS</c> says. PROGRAM.tsv has a line for
/// each test: result, seconds, the longest pause of the machine in ms, name, and why it did not pass. A test with
/// daemons that has not passed gets a folder with their logs.</summary>
internal sealed class TestResults : IDisposable
{
    /// <summary>File names have at most 255 bytes, and the name of a test includes its arguments.</summary>
    private const int NameLengthMax = 150;

    private const int ReasonLengthMax = 300;

    /// <summary>Programs are in tests/NAME/bin/CONFIGURATION/FRAMEWORK of their clone.</summary>
    private static readonly string Folder = Path.GetFullPath(
        Environment.GetEnvironmentVariable("DRCM_RESULTS") is { Length: > 0 } named
            ? named
            : Path.Combine(AppContext.BaseDirectory, "../../../../../artifacts/tests")
    );

    private readonly Lock _lock = new();
    private readonly StreamWriter? _table = Open();

    public void Add(string test, TestResultState state, TestRecord record)
    {
        if (_table is null || state.Result == TestResult.NotRun)
            return;
        var reason = state.ExceptionMessages is [var first, ..] ? first : "";
        var result = state.Result switch
        {
            _ when reason.StartsWith(TestRecord.NotJudgedPrefix, StringComparison.Ordinal) => "not judged",
            _ when reason.StartsWith(Xunit.v3.DynamicSkipToken.Value, StringComparison.Ordinal) => "skipped",
            TestResult.Passed => "passed",
            TestResult.Skipped => "skipped",
            _ => "failed",
        };
        reason = reason
            .Replace(TestRecord.NotJudgedPrefix, "", StringComparison.Ordinal)
            .Replace(Xunit.v3.DynamicSkipToken.Value, "", StringComparison.Ordinal);
        var line = string.Create(
            CultureInfo.InvariantCulture,
            $"{result}\t{state.ExecutionTime / 1000:0.000}\t{record.LongestPause.TotalMilliseconds:0}\t"
                + $"{OneLine(test, int.MaxValue)}\t{OneLine(reason, ReasonLengthMax)}"
        );
        lock (_lock)
            _table.WriteLine(line);
        if (result is "failed" or "not judged")
            KeepLogs(test, record);
    }

    public void Dispose() => _table?.Dispose();

    /// <returns>Null: the folder belongs to another user.</returns>
    private static StreamWriter? Open()
    {
        try
        {
            Directory.CreateDirectory(Folder);
            return new StreamWriter(Path.Combine(Folder, $"{Assembly.GetExecutingAssembly().GetName().Name}.tsv"))
            {
                AutoFlush = true,
            };
        }
        catch (UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static void KeepLogs(string test, TestRecord record)
    {
        var folder = Path.Combine(
            Folder,
            string.Concat(test.Take(NameLengthMax).Select(c => char.IsAsciiLetterOrDigit(c) || c == '.' ? c : '_'))
        );
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
        foreach (var (name, text) in record.Logs)
            File.WriteAllText(Path.Combine(Directory.CreateDirectory(folder).FullName, name), text);
    }

    private static string OneLine(string text, int lengthMax) =>
        string.Concat(text.Take(lengthMax).Select(c => char.IsControl(c) || char.IsSurrogate(c) ? ' ' : c));
}
