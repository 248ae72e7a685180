using static Drcm.StateMachine.Configuration.Syntax.ShellWords;

namespace Drcm.StateMachine.Replicas.Directories;

/// <summary>What a file has beside its content, owner, mode and time. Not every file system can store it.</summary>
[Flags]
public enum FileExtras
{
    None = 0,
    Acls = 1,
    Attributes = 2,
}

/// <summary>The command lines of a push: rsync over ssh, without any prompt. Each starts on the receiver only under a
/// lock file that the receiver has named. Lists of names and rules are files whose entries end with a zero.</summary>
/// <param name="Lock">That file.</param>
/// <param name="Extras">What both sides can store.</param>
/// <param name="IsOneFilesystem">Nothing is deleted below a mount point there.</param>
public sealed record RsyncWords(RsyncJob Job, string Lock, FileExtras Extras, bool IsOneFilesystem = false)
{
    /// <summary>Output of the receiving node when another push holds its lock. The exit code does not always arrive,
    /// because rsync ends without waiting for ssh.</summary>
    public const string Busy = "drcm: busy";

    /// <summary>rsync compares each file with each rule, so more would take longer than a scan.</summary>
    public const int RulesMax = 1000;

    private const string AsidePattern = $"*{KeepRule.Mark}*/";

    private string Local => Job.Directory.TrimEnd('/') + "/";

    private string Host => $"{Job.User}@{Job.Address}";

    private IEnumerable<string> Keeping => Job.Options.Where(option => !RsyncJob.IsDeleting(option));

    /// <summary>One run over the whole tree.</summary>
    public ImmutableArray<string> Whole(bool deletes, params string[] more) =>
        Run(deletes ? Job.Options : Keeping, more);

    /// <summary>A dry run that prints a <see cref="ScanLine"/> for each name that any later push may replace.</summary>
    public ImmutableArray<string> Scan() =>
        Run(
            from option in Job.Options
            let loud = option is ['-', not '-', ..] && option.Skip(1).All(char.IsAsciiLetterOrDigit)
                ? string.Concat(option.Where(letter => letter is not ('q' or 'u' or '8')))
                : option
            where loud.Split('=')[0] is not ("-" or "--quiet" or "--update" or "--max-delete" or "--8-bit-output")
            where !RsyncJob.IsDeleting(loud) || loud == "--delete-excluded"
            select loud,
            ["--dry-run", "--delete", "--force", "--ignore-errors", "--no-progress", ScanLine.Format],
            isShared: true
        );

    /// <summary>Sends the listed names. rsync would not apply a pattern to the folders above them.</summary>
    public ImmutableArray<string> Names(string list, bool areLinks) =>
        Run(
            Keeping
                .Append($"--exclude={AsidePattern}")
                .SelectMany(option =>
                    option.Split('=')[0] is "--exclude" or "--filter"
                        ? [option, $"{option.TrimEnd('/')}/**"]
                        : If(true, option)
                ),
            [
                .. If(!areLinks, "--no-links"),
                "--no-recursive",
                "--ignore-missing-args",
                "--from0",
                $"--files-from={list}",
            ]
        );

    /// <summary>Deletes what the owner lacks, as far as the rules allow. Sends nothing.</summary>
    public ImmutableArray<string> Deletions(string rules) =>
        Run(Job.Options, ["--existing", "--ignore-existing", "--from0", $"--filter=. {rules}"]);

    /// <summary>The rules for <see cref="Deletions"/>.</summary>
    /// <param name="gone">Null: everything else may be deleted.</param>
    public static IEnumerable<string> Rules(IEnumerable<string> kept, IEnumerable<string>? gone) =>
        kept.Select(name => $"- {Exactly(name)}")
            .Concat(
                gone?.SelectMany(name =>
                        ChangeCut
                            .FoldersOf(name)
                            .Select(folder => $"+ {Exactly(folder)}/")
                            .Concat([$"+ {Exactly(name)}", $"+ {Escaped(name)}/**"])
                    )
                    .Distinct(StringComparer.Ordinal)
                    .Append("- *")
                    ?? []
            );

    /// <summary>Has the receiver hard-link the listed files into a folder, or copy them across a mount, and flush that.
    /// </summary>
    /// <param name="isDryRun">Only counts their size.</param>
    public ImmutableArray<string> Keep(string list, string folder, bool isDryRun)
    {
        string[] rsync =
        [
            .. "rsync --archive --hard-links --sparse --stats --no-h --prune-empty-dirs --ignore-missing-args".Split(
                ' '
            ),
            .. ExtraWords,
            .. If(isDryRun, "--dry-run"),
            .. If(!isDryRun && !Job.WritesInPlace, $"--link-dest={Local}"),
            .. (string[])["--from0", "--files-from=-", Local, $"{folder}/"],
        ];
        var (above, there) = (Quoted(folder[..folder.LastIndexOf('/')]), Quoted(folder));
        var command =
            $"umask 077 && mkdir -p {above} && flock --shared {Quoted(Lock)} {string.Join(' ', rsync.Select(Quoted))}"
            + (isDryRun ? "" : $" && rmdir --ignore-fail-on-non-empty {there} && sync -f {above}");
        return ["sh", "-c", "exec \"$@\" <\"$0\"", list, .. OnReceiver(command)];
    }

    /// <summary>Runs a command of the shell on the receiver.</summary>
    public ImmutableArray<string> OnReceiver(string command) =>
        [.. Job.Ssh.Split(' ', StringSplitOptions.RemoveEmptyEntries), Host, command];

    /// <summary>Copies files that are set aside into the directory of this node.</summary>
    public ImmutableArray<string> Restore(string folder, bool isRemote, params string[] more) =>
        [
            .. Job.Rsync,
            .. "--archive --hard-links --sparse --protect-args --modify-window=-1 --timeout=60".Split(' '),
            .. ExtraWords,
            .. Job.Options.Where(option => option == "--numeric-ids"),
            .. more,
            "--rsh",
            Job.Ssh,
            isRemote ? Remote($"{folder}/") : $"{folder}/",
            Local,
        ];

    internal static string[] If(bool condition, params string[] words) => condition ? words : [];

    private string[] ExtraWords =>
        [
            Extras.HasFlag(FileExtras.Acls) ? "--acls" : "--no-acls",
            Extras.HasFlag(FileExtras.Attributes) ? "--xattrs" : "--no-xattrs",
        ];

    private ImmutableArray<string> Run(IEnumerable<string> options, string[] more, bool isShared = false) =>
        [
            .. Job.Rsync,
            $"--filter=P {AsidePattern}",
            $"--exclude={AsidePattern}",
            .. options,
            // A site may have switched them off.
            .. ExtraWords.Where(word => word.StartsWith("--no-", StringComparison.Ordinal)),
            .. If(IsOneFilesystem, "--remote-option=--one-file-system"),
            .. more,
            "--rsh",
            Job.Ssh,
            "--rsync-path",
            // A push that was ended may still hold the lock for a moment.
            $"sh -c 'flock {(isShared ? "--shared " : "")}--timeout 5 --conflict-exit-code 75 \"$0\" rsync \"$@\"; "
                + $"status=$?; [ $status != 75 ] || echo \"{Busy}\" >&2; exit $status' '{Lock}'",
            Local,
            Remote(Local),
        ];

    /// <summary>The other node expands wildcards, also in a destination.</summary>
    private string Remote(string path) =>
        (Job.Address.Contains(':', StringComparison.Ordinal) ? $"{Job.User}@[{Job.Address}]:" : $"{Host}:")
        + string.Concat(path.Select(c => c is '[' or '*' or '?' ? $"[{c}]" : $"{c}"));

    /// <summary>A backslash escapes only in a pattern that has a wildcard.</summary>
    private static string Exactly(string name) => name.AsSpan().ContainsAny("*?[") ? Escaped(name) : $"/{name}";

    private static string Escaped(string name) =>
        "/" + string.Concat(name.Select(c => c is '*' or '?' or '[' or '\\' ? $"\\{c}" : $"{c}"));
}
