using System.Diagnostics;
using System.Security.Cryptography;

namespace Drcm.Cli.Configuration;

/// <summary>The copy of cm.cfg that <c>drcm config edit</c> gives to the editor. It is beside cm.cfg, and only its
/// owner can read it.</summary>
/// <param name="Index">The configuration that it was copied from. Its name has that number.</param>
internal sealed record Draft(string Path, long Index)
{
    private const string Mark = ".draft-";

    /// <summary>The variables hold shell text, such as <c>code --wait</c>.</summary>
    private const string Editor = """eval "${VISUAL:-${EDITOR:-$(command -v editor || echo vi)}}" '"$1"'""";

    /// <exception cref="ControlException">The file cannot be written.</exception>
    public static Draft Of(FileInForce file)
    {
        var path = $"{file.Path}{Mark}{file.Index}-{RandomNumberGenerator.GetHexString(6, lowercase: true)}";
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        try
        {
            using (var writer = new StreamWriter(path, options))
                writer.Write(file.Text);
            return new Draft(path, file.Index);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ControlException($"{path} cannot be written: {e.Message}", "run this as root", ExitCodes.Failed);
        }
    }

    /// <exception cref="ControlException">The file is no draft.</exception>
    public static Draft At(string path) =>
        path.Split(Mark) is [_, .., var end]
        && File.Exists(path)
        && long.TryParse(end.Split('-')[0], NumberStyles.None, CultureInfo.InvariantCulture, out var index)
            ? new Draft(path, index)
            : throw ControlException.Invalid(
                $"{path} is no text that drcm config edit has kept",
                "drcm config apply takes any file",
                ExitCodes.Usage
            );

    /// <summary>Runs the user's editor to its end.</summary>
    /// <exception cref="ControlException">The editor has failed.</exception>
    public void Edit()
    {
        using var editor = Process.Start("/bin/sh", ["-c", Editor, "drcm", System.IO.Path.GetFullPath(Path)]);
        editor.WaitForExit();
        if (editor.ExitCode == 0)
            return;
        throw new ControlException(
            $"the editor has ended with exit code {editor.ExitCode}, nothing was changed",
            "VISUAL or EDITOR names another one",
            ExitCodes.Failed
        );
    }
}
