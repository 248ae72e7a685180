using Drcm.Cli.Configuration;
using Drcm.Node.Host.Files;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;

namespace Drcm.Cli.Migration.Original;

/// <summary><c>drcm_server --check-config</c> and <c>printcfg</c>.</summary>
internal static class CheckConfig
{
    /// <returns>0: the file is good, perhaps with warnings, or a default file was written; 1: it has errors.</returns>
    public static int Run(Terminal terminal, string path)
    {
        if (!File.Exists(path) && !Directory.Exists(path))
            return WriteDefault(terminal, path);
        if (!ConfigFiles.TryText(path, out var text, out var problem))
        {
            terminal.Error.WriteLine($"{ServerProgram.Name}: ERROR - {problem}");
            return ExitCodes.Failed;
        }
        var (host, read) = (new LinuxHost(), CmConfigReader.Read(text));
        var (lines, isGood) = Lines(path, text, read, host, HostCheck.Check(read, path, node: null, host));
        terminal.Out.Write(lines);
        return isGood ? ExitCodes.Success : ExitCodes.Failed;
    }

    /// <summary><c>printcfg</c>: prints the settings in the format of the check. The original prints nothing unless it
    /// is verbose.</summary>
    public static int Print(string path, TextWriter output, TextWriter errors)
    {
        if (!ConfigFiles.TryText(path, out var text, out var problem))
        {
            errors.WriteLine($"{ServerProgram.Name}: {problem}");
            return ExitCodes.Failed;
        }
        var file = FileOf(text, CmConfigReader.Read(text));
        output.Write(Stamped(file, ConfigLines.Settings(file)));
        return ExitCodes.Success;
    }

    /// <summary>All lines that the check prints for a file.</summary>
    public static (string Lines, bool IsGood) Lines(
        string path,
        string text,
        CmConfigFile read,
        IHostFacts host,
        ImmutableArray<Diagnostic> hostFindings
    )
    {
        var file = FileOf(text, read);
        List<string> lines =
        [
            $"Loading config file {path}",
            .. ConfigLines.Reading(file),
            .. ConfigLines.Settings(file),
            $"Hostname for this CM node = {host.Hostname}",
            .. ConfigFindings.Original(file, host),
            .. ConfigFindings.Ours(path, file, read, hostFindings),
        ];
        var isGood = !lines.Any(l => l.StartsWith("ERROR", StringComparison.Ordinal));
        lines.Add(isGood ? "INFO - CM config file checks good" : "CM config file has ERRORS");
        return (Stamped(file, lines.Select(Secrets.ByName.Hide)), isGood);
    }

    /// <summary>The original knows no short rows, so it gets whole rows and the lists of the nodes.</summary>
    private static OriginalFile FileOf(string text, CmConfigFile read) =>
        new(
            read is { IsShort: true, Definition: { } whole } ? CanonicalText.Render(whole.Unranked(), read.Local) : text
        );

    private static string Stamped(OriginalFile file, IEnumerable<string> lines)
    {
        var stamp =
            $"{ServerTexts.Time(DateTimeOffset.Now)} "
            + $"{file.Server.GetValueOrDefault("service_name", ServerProgram.Name)}: ";
        return string.Concat(lines.Select(l => $"{stamp}{l}\n"));
    }

    private static int WriteDefault(Terminal terminal, string path)
    {
        try
        {
            using (var file = new FileStream(path, FileMode.CreateNew, FileAccess.Write))
            {
                file.Write(System.Text.Encoding.UTF8.GetBytes(ConfigTemplate.Text));
            }
            DurableFile.Flush(path);
            terminal.Out.WriteLine(
                $"{ServerTexts.Time(DateTimeOffset.Now)} {ServerProgram.Name}: Building default config file {path}"
            );
            terminal.Out.WriteLine(
                $"{ServerTexts.Time(DateTimeOffset.Now)} {ServerProgram.Name}: INFO - edit it, then check it "
                    + "with the same command"
            );
            return ExitCodes.Success;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            terminal.Error.WriteLine(
                $"{ServerProgram.Name}: ERROR - {path} does not exist and cannot be written: {e.Message}; "
                    + "make its directory, or name another with --config-file"
            );
            return ExitCodes.Failed;
        }
    }
}
