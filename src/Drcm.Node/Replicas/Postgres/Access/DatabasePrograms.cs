using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Host.Scripts.Native;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>Runs PostgreSQL's programs as the owner of the data, because they refuse to run as root.</summary>
internal sealed class DatabasePrograms(DatabaseFiles files)
{
    private const string NoData = "/nonexistent/drcm";

    private static readonly ScriptRunner Runner = new();

    /// <summary>Timeout for reading a setting, which normally takes milliseconds.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(10);

    /// <param name="heard">Receives the output while the program runs.</param>
    /// <param name="environment">Environment variables. Secrets belong here, because every user of the host can see the
    /// arguments.</param>
    /// <param name="ofOwner">Variables that the owner of the data has chosen, as <c>NAME=VALUE</c>. They override all
    /// others.</param>
    /// <exception cref="DatabaseException">The program failed. The message has its first error, or its last
    /// line.</exception>
    /// <exception cref="OperationCanceledException">Cancelled. The program has been ended.</exception>
    /// <returns>Its output.</returns>
    public async Task<string> RunAsync(
        string program,
        string[] arguments,
        TimeSpan timeout,
        CancellationToken cancellationToken,
        Action<string>? heard = null,
        ImmutableArray<string> environment = default,
        ImmutableArray<string> ofOwner = default
    )
    {
        // setpriv starts as root, and must not see LD_PRELOAD. So the owner's variables are passed under other names,
        // and a shell that runs as the owner sets them.
        string[] carriers = ofOwner.IsDefault ? [] : [.. ofOwner.Select((_, i) => $"DRCM_CARRIED_{i}")];
        string[] shell =
            carriers.Length == 0
                ? []
                :
                [
                    "/bin/sh",
                    "-c",
                    $"export {string.Join(' ', carriers.Select(c => $"\"${c}\""))}; "
                        + $"unset {string.Join(' ', carriers)}; exec \"$@\"",
                    "sh",
                ];
        environment = [.. environment.IsDefault ? [] : environment, .. carriers.Select((c, i) => $"{c}={ofOwner[i]}")];
        var call = Call(
            [.. AsAccount(files.Owner), .. shell, Path.Combine(files.Programs, program), .. arguments],
            timeout
        );
        var result = await Runner.RunAsync(
            call with
            {
                OnOutput = heard,
                // The fields and rows of psql end with control characters.
                HasRawOutput = true,
                Environment = environment,
            },
            cancellationToken
        );
        cancellationToken.ThrowIfCancellationRequested();
        if (result.Succeeded)
            return result.Output;
        // Prefer the first error to the last line, in which pg_basebackup only reports its cleanup.
        throw new DatabaseException(
            result
                .Output.Split('\n', '\r')
                .FirstOrDefault(l => l.StartsWith($"{program}: error: ", StringComparison.Ordinal))
                ?? $"{program}: {result.Summary}"
        );
    }

    /// <summary>Reads a setting as a start by drcm would, and so checks the names and values in all files.</summary>
    /// <exception cref="DatabaseException">A file has an error. The message is PostgreSQL's first one.</exception>
    public Task<string> ReadOwnSettingAsync(string name, CancellationToken cancellationToken) =>
        ReadAsync(name, ["-c", $"config_file={files.OwnSettings}"], cancellationToken);

    /// <summary>Checks the settings from cm.cfg without <c>postgresql.auto.conf</c>. PostgreSQL validates only the last
    /// value of a setting, so a wrong value would pass until somebody resets the one that overrides it.</summary>
    /// <exception cref="DatabaseException">A line has an error.</exception>
    public Task CheckSharedAsync(CancellationToken cancellationToken) =>
        ReadAsync(
            "port",
            ["-c", $"config_file={files.SharedSettings}", "-c", $"data_directory={NoData}"],
            cancellationToken
        );

    private async Task<string> ReadAsync(string name, string[] options, CancellationToken cancellationToken)
    {
        ImmutableArray<string> words =
        [
            .. AsAccount(files.Owner),
            Path.Combine(files.Programs, "postgres"),
            "-C",
            name,
            "-D",
            Path.GetDirectoryName(files.Settings)!,
            .. options,
        ];
        var result = await Runner.RunAsync(Call(words, ReadTimeout), cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        var lines = result.Output.TrimEnd().Split('\n');
        if (result.Succeeded)
            return lines[^1];
        var messages = lines
            .Where(line => !line.Contains($"{NoData}/", StringComparison.Ordinal))
            .Select(line => line.Split(["LOG:  ", "HINT:  ", "DETAIL:  "], 2, StringSplitOptions.None))
            .Where(parts => parts.Length == 2)
            .Select(parts => parts[1].TrimEnd('.'))
            .Take(2)
            .ToArray();
        throw new DatabaseException(messages.Length > 0 ? string.Join("; ", messages) : result.Summary);
    }

    /// <summary>Runs a program as the account of the daemon.</summary>
    /// <returns>Its output.</returns>
    /// <exception cref="DatabaseException">The program failed. The message has its last line.</exception>
    public static async Task<string> RunHereAsync(
        ImmutableArray<string> words,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var result = await Runner.RunAsync(Call(words, timeout), cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        return result.Succeeded ? result.Output : throw new DatabaseException($"{words[0]}: {result.Summary}");
    }

    /// <summary>Reads a setting without a running server.</summary>
    /// <param name="reader">The owner of the data; null: it is not known yet, so the owner of the file reads
    /// it.</param>
    public static async Task<string> ReadSettingAsync(
        string programs,
        string settings,
        string name,
        CancellationToken cancellationToken,
        Account? reader = null
    )
    {
        reader ??= FileOwner.Of(settings);
        ImmutableArray<string> words =
        [
            .. AsAccount(reader),
            Path.Combine(programs, "postgres"),
            "-C",
            name,
            "-D",
            Path.GetDirectoryName(settings)!,
        ];
        var result = await Runner.RunAsync(Call(words, ReadTimeout), cancellationToken);
        // The value is the last line, after any warnings.
        if (result.Succeeded)
            return result.Output.TrimEnd().Split('\n')[^1];
        // A broken line elsewhere in the file must not keep drcm from managing a running server.
        return Scan(reader, settings, name) ?? throw new DatabaseException($"{settings}: {result.Summary}");
    }

    /// <summary>Parses a setting from the file, without its includes. Returns the last value, or PostgreSQL's default
    /// for <c>port</c> and <c>hba_file</c>; otherwise null.</summary>
    public static string? Scan(Account reader, string settings, string name) =>
        reader
            .TextOf(settings)
            .Split('\n')
            .Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries))
            .Where(parts => parts.Length == 2 && parts[0] == name)
            .Select(parts => parts[1].Split('#')[0].Trim().Trim('\''))
            .LastOrDefault()
        ?? name switch
        {
            "port" => "5432",
            "hba_file" => Path.Combine(Path.GetDirectoryName(settings)!, "pg_hba.conf"),
            _ => null,
        };

    private static ScriptCall Call(ImmutableArray<string> words, TimeSpan timeout) =>
        new()
        {
            Resource = default,
            Action = ScriptAction.Start,
            Context = new ScriptContext(default, LogIndex.None, ""),
            Words = words,
            Timeout = timeout,
        };

    /// <summary>The command prefix that runs a program as the owner. It sets <c>HOME</c>, because libpq searches there
    /// for certificates, and fails if it may not enter that directory.</summary>
    private static string[] AsAccount(Account owner) =>
        Posix.EffectiveUser() == owner.User
            ? []
            :
            [
                "setpriv",
                $"--reuid={owner.User}",
                $"--regid={owner.Group}",
                "--init-groups",
                "env",
                $"HOME={owner.Home}",
            ];
}
