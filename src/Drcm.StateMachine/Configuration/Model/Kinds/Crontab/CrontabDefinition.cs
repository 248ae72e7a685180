using Drcm.StateMachine.Configuration.Syntax.Crontabs;

namespace Drcm.StateMachine.Configuration.Model;

public sealed record CrontabDefinition : ScriptedDefinition
{
    internal static KindLayout Layout =>
        new()
        {
            Kind = ResourceKind.Cron,
            Level = FeatureLevel.First,
            Word = "cron",
            LogFile = "crontab_resource.log",
            StartOrder = 4,
            Section = "CM_CRONTABS",
            HomeKey = "node_crontabs",
            BackupKey = "node_backup_crontabs",
            CheckKey = "crontabs_check",
            CheckInterval = TimeSpan.FromSeconds(30),
            Fields = ["nickname", "template_file", "install_location", "resource_script"],
            Remark =
                "A crontab that cron reads on one node at a time. template_file: the crontab file, which every "
                + "node needs. install_location: the directory that cron reads.",
            IsAlwaysExclusive = true,
            CanBeSeen = true,
            Read = (id, v) =>
                new CrontabDefinition
                {
                    Id = id,
                    TemplateFile = v[1],
                    InstallLocation = v[2],
                    Script = v[3],
                },
            Example = "apps, /etc/drcm/crontabs/apps, /etc/cron.d, /etc/drcm/resources/crontab.sh",
            StandIn = s => [$"{s.Directory}/templates/{s.Name}", $"{s.Directory}/cron.d", s.Script],
        };

    public required string TemplateFile { get; init; }

    public required string InstallLocation { get; init; }

    public CatchUp CatchUp { get; init; }

    /// <summary>The form of <see cref="InstalledFile"/>.</summary>
    public CrontabForm Form => CrontabForms.Of(InstallLocation);

    /// <summary>Path of the installed crontab: the install location with the base name of the template.</summary>
    public string InstalledFile => $"{InstallLocation.TrimEnd('/')}/{FileName}";

    /// <summary>Temporary file beside the installed crontab, used while the crontab is written. Cron does not read
    /// it.</summary>
    public string HiddenFile => $"{InstallLocation.TrimEnd('/')}/.{FileName}.drcm";

    /// <summary>Where the guard leaves the installed crontab when it removes it.</summary>
    public string ReleasedFile => $"{HiddenFile}-released";

    public override string Identity => $"cron:{InstalledFile}";

    public override string Summary => InstalledFile;

    public override ImmutableArray<string> HeldFiles => FileName.Length == 0 ? [] : [InstalledFile, HiddenFile];

    private string FileName => TemplateFile[(TemplateFile.LastIndexOf('/') + 1)..];

    internal override ImmutableArray<string> Columns => [Id.Nickname, TemplateFile, InstallLocation, Script];

    internal override ImmutableArray<string> Paths => [TemplateFile, InstallLocation, Script];

    internal override ImmutableArray<(string Name, string Value)> AgentParameters =>
        [("target", TemplateFile), ("link", InstalledFile)];

    /// <summary>The script has no <c>watch</c>, because the daemon itself monitors crontabs.</summary>
    private protected override ScriptLine? OwnScriptFor(ScriptAction action) =>
        action == ScriptAction.Watch ? null : new(Script, TemplateFile, InstallLocation, action.Word());

    public override bool IsAnotherThan(ResourceDefinition row) =>
        row is not CrontabDefinition cron
        || TemplateFile != cron.TemplateFile
        || InstallLocation != cron.InstallLocation;

    /// <summary>The reasons why cron would not run the template as written.</summary>
    /// <param name="template">Text of the template in Latin-1.</param>
    public IEnumerable<CrontabFault> FaultsOf(string template, CronRules rules)
    {
        if (NameFault(rules) is { } fault)
            yield return fault;
        foreach (var found in Crontab.Read(CrontabText.Normal(template), Form, rules).Faults)
            yield return found;
    }

    /// <summary>The text to install, or the faults for which the start refuses the template.</summary>
    /// <param name="template">Text of the template in Latin-1.</param>
    /// <param name="guard">See <see cref="CrontabGuard.Wrap"/>.</param>
    public (string Text, ImmutableArray<CrontabFault> Faults) Guarded(
        string template,
        IEnumerable<string> guard,
        CronRules rules
    ) =>
        NameFault(rules) is { } fault
            ? ("", [fault])
            : CrontabGuard.Wrap(CrontabText.Normal(template), Form, guard, rules);

    private CrontabFault? NameFault(CronRules rules) => Form == CrontabForm.System ? rules.NameFault(FileName) : null;

    internal override IEnumerable<Diagnostic> Check(SourceMap sources, IHostFacts host)
    {
        if (host.Stat(TemplateFile) is not { IsDirectory: false, IsReadable: true })
        {
            yield return Diagnostic.Error(
                sources.Of(Id, "template_file"),
                $"the template {TemplateFile} of {Id} is missing or cannot be read",
                TemplateFile.StartsWith("/etc/drcm/", StringComparison.Ordinal)
                    ? "put it there on one node, and run drcm config edit or apply there with --with-files"
                    : "put it there on every node"
            ) with
            {
                Prevents = Id,
                Missing = TemplateFile,
            };
        }
        if (host.Stat(InstallLocation) is not { IsDirectory: true })
        {
            yield return Diagnostic.Error(
                sources.Of(Id, "install_location"),
                $"the install location {InstallLocation} of {Id} is missing",
                $"mkdir -p {InstallLocation}"
            ) with
            {
                Prevents = Id,
            };
        }
        else if (host.IsReadOnly(InstallLocation))
        {
            yield return Diagnostic.Warning(
                sources.Of(Id, "install_location"),
                $"the install location {InstallLocation} of {Id} is read-only",
                "mount its file system for writing"
            ) with
            {
                Prevents = Id,
            };
        }
        foreach (var finding in base.Check(sources, host))
            yield return finding;
    }

    internal override IEnumerable<(string Text, string Why)> HostLines(IHostFacts host) =>
        (host.Read(TemplateFile) ?? "")
            .Split('\n')
            .Select((l, i) => (l, $"line {i + 1} of {TemplateFile}"))
            .Where(l => !l.l.TrimStart().StartsWith('#'));
}

/// <summary><c>catch_up</c> of a crontab: what happens to runs that were due while no node owned it.</summary>
public enum CatchUp
{
    /// <summary>They are only reported (<c>cron.missed</c>).</summary>
    None,

    /// <summary>Each line that missed runs is run once on the next owner, whatever the number of missed runs; at most
    /// once for each token.</summary>
    Once,
}
