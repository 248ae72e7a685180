using Drcm.Node.Resources.Probes;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Crontabs;

/// <summary>Checks whether a crontab is installed with the expected content.</summary>
internal static class CrontabProbe
{
    /// <summary>Largest template in bytes. Cron's own limit is far below this.</summary>
    internal const long BytesMax = 1024 * 1024;

    /// <param name="content">Returns the expected content; null: the template cannot be installed.</param>
    /// <param name="former">The content that was last found installed and right; null: none.</param>
    internal static ProbeResult Of(CrontabDefinition resource, Func<byte[]?> content, byte[]? former)
    {
        var target = resource.InstalledFile;
        try
        {
            if (!File.Exists(target))
                return new ProbeResult(ProbeState.Absent, $"{target} is not there");
            if (!File.Exists(resource.TemplateFile))
                return new ProbeResult(
                    ProbeState.Unknown,
                    $"{target} is there, but its template {resource.TemplateFile} is not"
                );
            if (content() is { } expected && IsSame(target, expected))
                return new ProbeResult(ProbeState.Active, $"{target} is installed");
            return new ProbeResult(ProbeState.Unknown, $"{target} differs from its template {resource.TemplateFile}")
            {
                IsEdited = former is not null && IsSame(target, former),
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new ProbeResult(ProbeState.Unknown, e.Message);
        }
    }

    /// <summary>Opens the file to get its length, because the path may be a symbolic link.</summary>
    private static bool IsSame(string target, byte[] content)
    {
        using var file = File.OpenHandle(target);
        return RandomAccess.GetLength(file) == content.Length
            && File.ReadAllBytes(target).AsSpan().SequenceEqual(content);
    }
}
