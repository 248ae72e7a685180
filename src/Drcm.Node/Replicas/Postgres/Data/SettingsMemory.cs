using System.Text;
using Drcm.Node.Host.Files;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Which lines of cm.cfg the server of a copy gets. Kept in a file of the spool, because a base backup and a
/// rewind bring the files of another node. Changed only by the task that carries out the orders.</summary>
internal sealed class SettingsMemory(string path)
{
    private const string AcceptedSetting = "accepted setting ", AcceptedAccess = "accepted hba ";
    private const string StartedSetting = "started setting ", StartedAccess = "started hba ";

    private Kept? _kept;

    /// <summary>The lines that have passed their trial.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public SharedSettings Accepted => Read().Accepted;

    /// <summary>The same without the values that wait for a restart: only a start shows whether those work.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public SharedSettings Started => Read().Started;

    /// <summary>The lines that are being tried; null: none.</summary>
    public SharedSettings? OnTrial { get; set; }

    /// <summary>The lines for the files of the server.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public SharedSettings Present => OnTrial ?? Accepted;

    /// <summary>The newest lines that have failed; null: none.</summary>
    public RefusedSettings? Refused { get; set; }

    /// <exception cref="IOException">Not stored: the former memory counts.</exception>
    public void Keep(SharedSettings accepted, SharedSettings started)
    {
        var next = new Kept(accepted, started);
        if (next == Read()) return;
        string[] lines =
        [
            .. accepted.Settings.Select(l => AcceptedSetting + l), .. accepted.Access.Select(l => AcceptedAccess + l),
            .. started.Settings.Select(l => StartedSetting + l), .. started.Access.Select(l => StartedAccess + l),
        ];
        DurableFile.Replace(path, Encoding.UTF8.GetBytes(string.Concat(lines.Select(line => $"{line}\n"))));
        _kept = next;
    }

    /// <summary>The database has left this node, or begins again.</summary>
    /// <exception cref="IOException">The file is not removed.</exception>
    public void Forget()
    {
        File.Delete(path);
        (_kept, Refused) = (null, null);
    }

    private Kept Read()
    {
        if (_kept is { } kept) return kept;
        var lines = File.Exists(path) ? File.ReadAllText(path).Split('\n') : [];
        ImmutableArray<string> After(string start) =>
            [.. lines.Where(l => l.StartsWith(start, StringComparison.Ordinal)).Select(l => l[start.Length..])];
        return _kept = new Kept(
            new SharedSettings(After(AcceptedSetting), After(AcceptedAccess)),
            new SharedSettings(After(StartedSetting), After(StartedAccess)));
    }

    private sealed record Kept(SharedSettings Accepted, SharedSettings Started);
}

/// <param name="Why">PostgreSQL's reason.</param>
/// <param name="RetryAt">When they are tried again; null: only on request, because their trial disturbs the
/// server.</param>
internal sealed record RefusedSettings(string Digest, string Why, TimeSpan? RetryAt = null);
