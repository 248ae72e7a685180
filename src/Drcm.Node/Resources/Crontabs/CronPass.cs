using System.IO.MemoryMappedFiles;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;

namespace Drcm.Node.Resources.Crontabs;

/// <summary>Whether a job of this crontab may start now: only with a valid lease from this boot, for a crontab that
/// runs here, and not in the minute of its installation. Reads files that the daemon keeps and asks no process, so a
/// frozen daemon cannot delay it.</summary>
internal readonly record struct CronPass(LogIndex Token, TimeSpan LeaseEnd)
{
    /// <param name="bootId">Id of the current boot.</param>
    /// <param name="now">Current time by <see cref="Host.Clock.MonotonicClock"/>.</param>
    /// <param name="minute">Current minute by <see cref="FirstMinute.Of"/>.</param>
    /// <param name="whyNot">Why the job may not start, as one sentence.</param>
    public static CronPass? Ask(
        string runDir,
        ResourceId resource,
        string bootId,
        TimeSpan now,
        long minute,
        out string whyNot
    )
    {
        try
        {
            whyNot = "";
            if (LeaseEndOf(runDir, bootId) is not { } end)
                whyNot = "this node has no lease";
            else if (now >= end)
                whyNot = "the lease of this node is over";
            else if (TokenOf(runDir, resource, bootId) is not { } token)
                whyNot = "it does not run on this node";
            else if (FirstMinute.Read(runDir, resource) is not { } first || first.Token != token)
                whyNot = "it was not installed under its present token";
            else if (first.Minute == minute)
                whyNot = "it came to this node in this minute, whose runs count as missed";
            else
                return new CronPass(token, end);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            whyNot = $"{runDir} cannot be read: {e.Message}";
            return null;
        }
    }

    /// <summary>Reads the end of the lease in one piece, as the daemon writes it.</summary>
    private static TimeSpan? LeaseEndOf(string runDir, string bootId)
    {
        var path = Path.Combine(runDir, LeaseFile.Name);
        if (!File.Exists(path))
            return null;
        using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        if (stream.Length < LeaseFile.FileBytes)
            return null;
        using var file = MemoryMappedFile.CreateFromFile(
            stream,
            null,
            0,
            MemoryMappedFileAccess.Read,
            HandleInheritability.None,
            leaveOpen: true
        );
        using var view = file.CreateViewAccessor(0, LeaseFile.FileBytes, MemoryMappedFileAccess.Read);
        return LeaseFile.Read(view, bootId);
    }

    /// <summary>The token of the settled entry in the run table; null: there is none. Definitions are not
    /// read.</summary>
    private static LogIndex? TokenOf(string runDir, ResourceId resource, string bootId)
    {
        using var lines = RunTableFile.OpenTokens(runDir);
        if (lines is null || lines.ReadLine() != $"boot {bootId}")
            return null;
        while (lines.ReadLine() is { } line)
        {
            if (
                RunTableFile.Cut(line) is { IsSettled: true } words
                && SlotId.TryParse(words.Slot, out var slot)
                && slot.Resource == resource
            )
                return words.Token;
        }
        return null;
    }
}
