using Drcm.Node.Host.Files;
using Drcm.StateMachine.Configuration.Reading;

namespace Drcm.Cli.Configuration;

/// <summary>Reads and writes configuration files. A failure becomes a message with its remedy.</summary>
internal static class ConfigFiles
{
    /// <exception cref="ControlException">The file cannot be read.</exception>
    public static CmConfigFile Read(string path) =>
        TryRead(path, out var file, out var problem) ? file : throw new ControlException(problem, "", ExitCodes.Failed);

    /// <exception cref="ControlException">The file cannot be read.</exception>
    public static string Text(string path) =>
        TryText(path, out var text, out var problem) ? text : throw new ControlException(problem, "", ExitCodes.Failed);

    public static bool TryRead(string path, out CmConfigFile file, out string problem)
    {
        var isRead = TryText(path, out var text, out problem);
        file = CmConfigReader.Read(text);
        return isRead;
    }

    /// <summary>A pipe can be read only once, so a caller that needs the text also parses it.</summary>
    public static bool TryText(string path, out string text, out string problem)
    {
        (text, problem) = ("", "");
        try
        {
            if (Directory.Exists(path))
                problem = $"{path} is a directory; give the path of a cm.cfg with --config";
            else if (!File.Exists(path))
                problem = $"{path} does not exist; drcm config template --output {path} makes one";
            else
                text = LimitedFile.Config(path);
        }
        catch (FileTooLargeException)
        {
            problem =
                $"{path} is larger than {LimitedFile.ConfigBytesMax} bytes; give the path of a cm.cfg with --config";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            problem = $"{path} cannot be read: {e.Message}; run as root or correct its mode";
        }
        return problem.Length == 0;
    }

    /// <summary>Writes a new file. An existing one is never overwritten.</summary>
    /// <param name="isSecret">Only its owner may read it.</param>
    /// <exception cref="ControlException">The file cannot be written.</exception>
    public static void Create(string path, string text, bool isSecret = false)
    {
        try
        {
            var options = new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = isSecret ? UnixFileMode.UserRead | UnixFileMode.UserWrite : null,
            };
            using (var file = new FileStream(path, options))
                file.Write(Encoding.UTF8.GetBytes(text));
            DurableFile.Flush(path);
        }
        catch (IOException) when (File.Exists(path))
        {
            throw new ControlException(
                $"{path} exists",
                "move it away or name another file with --output",
                ExitCodes.Failed
            );
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new ControlException(
                $"{path} cannot be written: {e.Message}",
                "name another file with --output",
                ExitCodes.Failed
            );
        }
    }
}
