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

    /// <summary>Reading a setting takes milliseconds.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(10);

    /// <param name="heard">Receives the output while the program runs.</param>
    /// <param name="environment">Secrets, because every user of the host can see the arguments.</param>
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
        // setpriv begins as root, and must not see LD_PRELOAD. So they travel under other names, and a shell of the
        // owner sets them.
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
        var call = Call([.. As(files.Owner), .. shell, Path.Combine(files.Programs, program), .. arguments], timeout);
        var result = await Runner.RunAsync(
            call with
            {
                OnOutput = heard,
                Environment = environment,
            },
            cancellationToken
        );
        cancellationToken.ThrowIfCancellationRequested();
        if (result.Succeeded)
            return result.Output;
        // After an error, pg_basebackup says how it has tidied up.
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

    /// <summary>Checks the lines of cm.cfg without <c>postgresql.auto.conf</c>. PostgreSQL judges only the last value
    /// of a name, so a wrong one would pass until somebody resets the other.</summary>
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
            .. As(files.Owner),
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
        var said = lines
            .Where(line => !line.Contains($"{NoData}/", StringComparison.Ordinal))
            .Select(line => line.Split(["LOG:  ", "HINT:  ", "DETAIL:  "], 2, StringSplitOptions.None))
            .Where(parts => parts.Length == 2)
            .Select(parts => parts[1].TrimEnd('.'))
            .Take(2)
            .ToArray();
        throw new DatabaseException(said.Length > 0 ? string.Join("; ", said) : result.Summary);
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
            .. As(reader),
            Path.Combine(programs, "postgres"),
            "-C",
            name,
            "-D",
            Path.GetDirectoryName(settings)!,
        ];
        var result = await Runner.RunAsync(Call(words, ReadTimeout), cancellationToken);
        // Warnings come first.
        if (result.Succeeded)
            return result.Output.TrimEnd().Split('\n')[^1];
        // A broken line elsewhere in the file must not keep a running server from being looked after.
        return Scan(reader, settings, name) ?? throw new DatabaseException($"{settings}: {result.Summary}");
    }

    /// <summary>The last value in the file itself, or PostgreSQL's default; null: there is none.</summary>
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

    /// <summary>libpq looks for certificates in the home directory, and fails if it may not enter it.</summary>
    private static string[] As(Account owner) =>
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
