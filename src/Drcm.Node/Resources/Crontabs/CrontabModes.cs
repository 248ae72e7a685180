using Drcm.Node.Host.Files;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax.Crontabs;

namespace Drcm.Node.Resources.Crontabs;

/// <summary>Who may read the copies of a template, which may have passwords.</summary>
internal static class CrontabModes
{
    /// <summary>Cron accepts this mode for every crontab, and demands it for that of a user.</summary>
    public const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private const UnixFileMode Public = Private | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    /// <summary>The mode of a new copy.</summary>
    public static UnixFileMode Of(CrontabDefinition crontab) =>
        crontab.Form != CrontabForm.User && IsPublic(crontab.TemplateFile) ? Public : Private;

    /// <summary>Makes existing copies private, if the template is. Its mode may have changed, and releases below
    /// feature level 6 ignored it.</summary>
    public static void Follow(CrontabDefinition crontab) =>
        BestEffort.Do(() =>
        {
            if (IsPublic(crontab.TemplateFile))
                return;
            Close(crontab.InstalledFile);
            var hidden = $"{Path.GetFileName(crontab.HiddenFile)}-*";
            Array.ForEach(Directory.GetFiles(crontab.InstallLocation, hidden), Close);
        });

    /// <summary>Makes a file private, if everybody may read it.</summary>
    public static void Close(string path)
    {
        if (
            new FileInfo(path) is { Exists: true, LinkTarget: null } file
            && file.UnixFileMode.HasFlag(UnixFileMode.OtherRead)
        )
            file.UnixFileMode = Private;
    }

    /// <summary>Whether every account can read the file. A closed directory protects it as well.</summary>
    private static bool IsPublic(string path)
    {
        var file = new FileInfo(FileFacts.RealPath(path));
        for (var folder = file.Directory; folder is not null; folder = folder.Parent)
        {
            if (!folder.UnixFileMode.HasFlag(UnixFileMode.OtherExecute))
                return false;
        }
        return File.GetUnixFileMode(file.FullName).HasFlag(UnixFileMode.OtherRead);
    }
}
