using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Leases.KeepAlive;

namespace Drcm.Node.Service.Support;

/// <summary>Collects the secrets that a host knows: those of every configuration that it has kept, because old logs may
/// quote them, and the content of the files with keys.</summary>
internal static class HostSecrets
{
    /// <summary>How much of a file with a secret counts. Twice the length of an auth key.</summary>
    private const int FileBytesMax = 2 * AuthKeyRules.KeyLength;

    /// <summary>Shorter values in comments are examples, such as <c>password=secret</c>.</summary>
    private const int CommentedCharsMin = 8;

    /// <summary>Shorter parts of a webhook's URL are ordinary words.</summary>
    private const int UrlPartCharsMin = 6;

    /// <summary>Values that are no secrets, and that many other lines contain.</summary>
    private static readonly string[] Ordinary =
    [
        "true",
        "false",
        "none",
        "alerts",
        "events",
        "incoming",
        "notify",
        "services",
        "webhook",
        "webhooks",
    ];

    /// <exception cref="UnauthorizedAccessException">This user may not read a configuration or a key.</exception>
    public static Secrets Of(ReportPlace place)
    {
        var lines = Configurations(place).SelectMany(t => t.Split('\n', '\r')).ToHashSet(StringComparer.Ordinal);
        var keyedBy = AuthKeyRules.KeyedBy(place.ConfigFile, File.Exists);
        var keys = FilesIn(AuthKeyRules.DirectoryOf(keyedBy)).Select(Beginning).ToArray();
        // A daemon that may not read such a file cannot have used or logged its content.
        var named = lines
            .SelectMany(SecretPlaces.FilesIn)
            .Distinct(StringComparer.Ordinal)
            .Select(path => BestEffort.Read(() => Beginning(path), []));
        string[] databases =
        [
            .. place.Definition()?.Resources.Where(r => r is DatabaseDefinition).Select(r => r.Id.Nickname) ?? [],
        ];
        return new Secrets([
            .. lines.SelectMany(InLine).Except(Ordinary, StringComparer.OrdinalIgnoreCase).SelectMany(Spellings),
            .. keys.Concat(named).SelectMany(InFile),
            .. keys.SelectMany(key => databases.Select(database => AuthKeys.PasswordOf(key, database))),
        ]);
    }

    private static IEnumerable<string> Configurations(ReportPlace place) =>
        FilesIn(Path.Combine(place.Local.SpoolDir, ConfigurationVersion.Folder))
            .Append(place.ConfigFile)
            .Append(place.ConfigFile + ".previous")
            .Select(path => OrNothing(() => File.ReadAllText(path), ""))
            .Append(AppliedConfiguration.Read(place.Local.SpoolDir)?.Definition ?? "");

    private static IEnumerable<string> InLine(string line)
    {
        var (isComment, isWebhook) = (line.TrimStart().StartsWith('#'), SecretPlaces.IsWebhook(line));
        foreach (var found in SecretPlaces.In(line).Select(range => line[range]))
        {
            // An option of a fence agent reaches to the end of its line, also over a comment.
            var value = found.Split([" #", "\t#"], StringSplitOptions.None)[0].Trim();
            if (isComment && value.Length < CommentedCharsMin)
                continue;
            string[] parts = isWebhook
                ? value.Split('/', '?', '&', '=')
                : [value.Split('#')[0], value.TrimEnd(';', ')')];
            if (!isWebhook || value.Length >= UrlPartCharsMin)
                yield return value;
            foreach (var part in parts.Where(p => !isWebhook || p.Length >= UrlPartCharsMin))
                yield return part;
            if (line.Contains($"{found}\"", StringComparison.Ordinal))
                yield return found;
        }
    }

    /// <summary>As cm.cfg has it, as programs receive it, and as a URL contains it.</summary>
    private static string[] Spellings(string written)
    {
        var value = written
            .Replace("\\#", "#", StringComparison.Ordinal)
            .Replace("\"\"", "\"", StringComparison.Ordinal);
        return [written, value, value.Trim('"', '\''), Uri.EscapeDataString(value), Uri.UnescapeDataString(value)];
    }

    private static IEnumerable<string> InFile(byte[] content) =>
        content.Length == 0
            ? []
            :
            [
                .. Encoding
                    .UTF8.GetString(content)
                    .Split('\n', '\r')
                    .Select(line => line.Trim())
                    .Where(line => !line.Contains('\uFFFD')),
                Convert.ToHexStringLower(content),
                Convert.ToHexString(content),
                Convert.ToBase64String(content),
                AuthKeyRules.OldHashOf(content),
            ];

    private static string[] FilesIn(string directory) => OrNothing(() => Directory.GetFiles(directory), []);

    /// <summary>Devices and pipes have no length, and are not opened.</summary>
    private static byte[] Beginning(string path) =>
        OrNothing(
            () =>
            {
                var target = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
                var bytes = new byte[Math.Min(new FileInfo(target).Length, FileBytesMax)];
                if (bytes.Length == 0)
                    return bytes;
                using var file = File.OpenRead(target);
                return bytes[..file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false)];
            },
            []
        );

    /// <summary>Only a missing file has no secrets. Any other error ends the report.</summary>
    private static T OrNothing<T>(Func<T> read, T nothing)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return nothing;
        }
    }
}
