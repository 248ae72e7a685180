using System.Text;
using Drcm.Node.Host.Files;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Tracks which PostgreSQL settings and <c>pg_hba.conf</c> lines of cm.cfg this node's server gets, so that
/// <c>SettingsTrial</c> can return to working ones if new ones fail. They are kept in drcm's state directory, because a
/// base backup and a rewind bring the files of another node. Changed only by the task that controls the
/// server.</summary>
internal sealed class SettingsFile(string path)
{
    private KeptSettings? _kept;

    /// <exception cref="IOException">The file cannot be read; or not stored, and the former state counts.</exception>
    public KeptSettings Kept
    {
        get => _kept ??= KeptSettings.Parse(File.Exists(path) ? File.ReadAllText(path).Split('\n') : []);
        set
        {
            if (value == Kept)
                return;
            DurableFile.Replace(path, Encoding.UTF8.GetBytes(value.Text));
            _kept = value;
        }
    }

    /// <exception cref="IOException">The file cannot be read.</exception>
    public SharedSettings Accepted => Kept.Accepted;

    /// <summary>The lines of the newest start by this daemon; null: there was none. Once the server accepts a session,
    /// they are stored as the last fallback for a failed start.</summary>
    public SharedSettings? AtLastStart { get; set; }

    /// <summary>The lines that are being tried; null: none.</summary>
    public SharedSettings? OnTrial { get; set; }

    /// <summary>The lines for the files of the server.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public SharedSettings Present => OnTrial ?? Accepted;

    /// <summary>The newest lines that have failed; null: none.</summary>
    public RefusedSettings? Refused { get; set; }

    /// <summary>Forgets the stored lines, when the database has left this node or begins again.</summary>
    /// <exception cref="IOException">The file is not removed.</exception>
    public void Forget()
    {
        DurableFile.Delete(path);
        (_kept, Refused, AtLastStart) = (null, null, null);
    }
}

/// <summary>The stored versions of the lines of cm.cfg. A failed start falls back to the older ones.</summary>
/// <param name="Accepted">The lines that have passed their trial.</param>
/// <param name="Loaded">The same without the values that wait for a restart.</param>
/// <param name="Started">The lines with which the server has last started, and then accepted a session. A reload
/// tolerates values with which a start fails.</param>
internal sealed record KeptSettings(SharedSettings Accepted, SharedSettings Loaded, SharedSettings Started)
{
    public string Text => TextOf("accepted", Accepted) + TextOf("loaded", Loaded) + TextOf("started", Started);

    public static KeptSettings Parse(string[] lines)
    {
        ImmutableArray<string> After(string start) =>
            [.. lines.Where(l => l.StartsWith(start, StringComparison.Ordinal)).Select(l => l[start.Length..])];
        SharedSettings Named(string word) => new(After($"{word} setting "), After($"{word} hba "));
        return new KeptSettings(Named("accepted"), Named("loaded"), Named("started"));
    }

    private static string TextOf(string word, SharedSettings lines) =>
        string.Concat(
            lines.Settings.Select(l => $"{word} setting {l}\n").Concat(lines.Access.Select(l => $"{word} hba {l}\n"))
        );
}

/// <summary>Lines of cm.cfg that have failed on this server.</summary>
/// <param name="Why">PostgreSQL's reason.</param>
/// <param name="RetryAt">When they are tried again; null: only on request, because their trial disturbs the
/// server.</param>
internal sealed record RefusedSettings(string Digest, string Why, TimeSpan? RetryAt = null);
