namespace Drcm.StateMachine.Configuration.Model;

/// <summary>An application. Its programs are texts that the login shell of its user runs.</summary>
public sealed record ApplicationDefinition : ResourceDefinition
{
    internal static KindLayout Layout =>
        new()
        {
            Kind = ResourceKind.Application,
            Level = FeatureLevel.First,
            Word = "application",
            LogFile = "application_resource.log",
            StartOrder = 5,
            Section = "CM_APPLICATIONS",
            HomeKey = "node_applications",
            BackupKey = "node_backup_applications",
            CheckKey = "applications_check",
            CheckInterval = TimeSpan.FromSeconds(30),
            Fields = ["nickname", "user:group", "start_program", "stop_program", "ensure_script"],
            Remark =
                "A program that runs as user:group. The other columns are shell commands. The optional "
                + "ensure_script restarts the program if it is not running.",
            IsLastOptional = true,
            Programs = 3,
            IsKeptBy = n => n.KeepApplications,
            Fault = v =>
                v[1].Split(':', StringSplitOptions.TrimEntries) is [{ Length: > 0 }, { Length: > 0 }]
                    ? null
                    : ($"{Diagnostic.Shown(v[1])} is not user:group", "write user:group, for example root:root"),
            Read = (id, v) =>
                v[1].Split(':', StringSplitOptions.TrimEntries) is [var user, var group]
                    ? new ApplicationDefinition
                    {
                        Id = id,
                        User = user,
                        Group = group,
                        StartProgram = v[2],
                        StopProgram = v[3],
                        EnsureScript = v[4],
                    }
                    : null,
            Example = """
                ##ldm, ldm:users, ldmadmin start, ldmadmin stop, ~/util/ldm_ensure.sh
                ##shop, root:root, "/opt/shop/start --ports 80,443", /opt/shop/stop
                """,
            StandIn = s => [s.Account, $"{s.Script} start", $"{s.Script} stop", $"{s.Script} watch"],
        };

    public required string User { get; init; }

    public required string Group { get; init; }

    public required string StartProgram { get; init; }

    public required string StopProgram { get; init; }

    /// <summary>Empty if the row has none.</summary>
    public required string EnsureScript { get; init; }

    /// <summary>Reports whether the application runs, and starts nothing, unlike <see cref="EnsureScript"/>. Empty if
    /// there is no such program.</summary>
    public string StatusProgram { get; init; } = "";

    /// <summary>Without an <see cref="EnsureScript"/>: what happens when the application ends.</summary>
    public RestartPolicy Restart { get; init; }

    /// <summary><c>stop_at_boot</c>: the effect of the start program outlasts a boot, so the stop program runs after
    /// each one.</summary>
    public bool StopsAtBoot { get; init; }

    public override string StopCommand => $"as {User}, {Secrets.Shown(StopProgram)}";

    /// <summary>Only the nickname identifies an application.</summary>
    public override string Identity => $"application:{Id.Nickname}";

    public override string Summary =>
        EnsureScript.Length == 0
            ? $"{User}:{Group} started> {Secrets.Shown(StartProgram)}"
            : $"{User}:{Group} watching> {Secrets.Shown(EnsureScript)}";

    internal override ImmutableArray<string> Columns =>
        [
            Id.Nickname,
            $"{User}:{Group}",
            StartProgram,
            StopProgram,
            .. EnsureScript.Length == 0 ? Array.Empty<string>() : [EnsureScript],
        ];

    internal override ImmutableArray<string> Paths => [StartProgram, StopProgram, EnsureScript];

    public override ScriptLine? ScriptFor(ScriptAction action)
    {
        var text = action switch
        {
            ScriptAction.Start => StartProgram,
            ScriptAction.Stop => StopProgram,
            ScriptAction.Watch => EnsureScript,
            ScriptAction.Status => StatusProgram,
            ScriptAction.CatchUp or ScriptAction.Push => "",
        };
        return text.Length == 0 ? null : new ScriptLine(text) { RunAs = new RunAs(User, Group) };
    }

    public override bool IsAnotherThan(ResourceDefinition row) =>
        row is not ApplicationDefinition app
        || StartProgram != app.StartProgram
        || User != app.User
        || Group != app.Group;

    internal override ResourceDefinition Updated(ResourceDefinition row) =>
        this with
        {
            EnsureScript = ((ApplicationDefinition)row).EnsureScript,
        };

    /// <summary>The shell may find more programs than this check, so only values that look wrongly quoted are
    /// reported.</summary>
    internal override IEnumerable<Diagnostic> Check(SourceMap sources, IHostFacts host)
    {
        (string Field, string Text)[] programs =
        [
            ("start_program", StartProgram),
            ("stop_program", StopProgram),
            ("ensure_script", EnsureScript),
        ];
        foreach (var (field, text) in programs)
        {
            if (
                text.StartsWith('/')
                && text.Contains(' ', StringComparison.Ordinal)
                && host.Stat(text) is { IsDirectory: false }
            )
                yield return Warning(
                    field,
                    $"{field} of {Id} runs {ScriptWords.First(text)}, and {text} is one file",
                    $"put its name in single quotes: '{text}'"
                );
        }
        // With rw,hard in a start command, hard becomes the stop command, and the stop command becomes the
        // ensure_script.
        var stop = ScriptWords.First(StopProgram);
        if (
            EnsureScript.Length > 0
            && stop == StopProgram
            && stop.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_')
            && ResourceCheck.PathOf(stop, host) is null
        )
        {
            yield return Warning(
                "stop_program",
                $"stop_program of {Id} is {stop}, and this host has no such program",
                "if it belongs to the value before it, put that value in double quotes: \"start --options a,b\""
            );
        }

        foreach (var finding in RestartCheck.Of(this, sources, host))
            yield return finding;

        Diagnostic Warning(string field, string what, string remedy) =>
            Diagnostic.Warning(sources.Of(Id, field), what, remedy);
    }
}
