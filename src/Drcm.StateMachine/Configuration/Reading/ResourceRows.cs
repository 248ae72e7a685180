using Drcm.StateMachine.Configuration.Model.Ocf;
using Drcm.StateMachine.Configuration.Reading.Places;

namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>One row of a resource section, with the right number of values.</summary>
internal sealed record ResourceRow(ResourceId Id, ImmutableArray<CmToken> Values)
{
    public SourcePosition At => Values[0].At;

    /// <summary>Null if the row does not say where it runs.</summary>
    public NodesValue? Nodes { get; init; }

    /// <summary>The definition from the row's columns, without its options. <see cref="KindLayout.Fault"/> has checked
    /// them.</summary>
    public ResourceDefinition Read() => KindLayout.Of(Id.Kind).OfRow(Id, [.. Values.Select(v => v.Text)])!;
}

/// <summary>The rows of all resource sections, by kind and then in file order, and those that were refused.</summary>
internal sealed class ResourceRows(DiagnosticBag bag)
{
    private readonly List<ResourceRow> _rows = [];
    private readonly SortedDictionary<ResourceId, ResourceRow> _known = [];
    private Dictionary<string, string>? _spellings;
    private readonly SortedDictionary<ResourceId, SourcePosition> _refused = [];

    public IEnumerable<ResourceRow> Rows => _rows.Where(r => IsKnown(r.Id)).OrderBy(r => r.Id.Kind);

    /// <summary>True if a row has <c>nodes=</c>, or leaves out its script.</summary>
    public bool AreShort { get; private set; }

    /// <summary>True if an address is written with its prefix length.</summary>
    public bool HavePrefix { get; private set; }

    /// <param name="nodeNames">They tell <c>nodes=</c> from a command that begins like that.</param>
    /// <param name="hasLists">A node has a list that may name the row, so it needs no <c>nodes=</c>.</param>
    public void Add(KindLayout kind, CmLine line, IReadOnlySet<string> nodeNames, bool hasLists)
    {
        var nodes = NodesValue.Of(line);
        if (
            nodes is not null
            && line.Values().Length is var count
            && count >= kind.FieldsMin
            && count <= kind.Fields.Length
            && (
                (kind.Kind == ResourceKind.Application && !nodes.Names(nodeNames))
                || (kind.Kind == ResourceKind.Application && nodes.HasCommas)
                || (hasLists && nodes.MayBeCommand(nodeNames))
            )
        )
            nodes = null;
        line = nodes?.Before(line) ?? line;
        var written = line.Values();
        if (kind.Kind == ResourceKind.Ip && AddressPrefix.Split(written) is { } split)
            (written, HavePrefix, AreShort) = (split, true, true);
        var values = ShortRow.Completed(kind, [.. written.Select(v => v.Text)]) is { } whole
            ? written.AddRange(whole.Skip(written.Length).Select(text => written[^1] with { Text = text }))
            : written;
        AreShort |= nodes is not null || values.Length > written.Length;
        if (values.IsEmpty)
        {
            bag.Error(line.At, "the row has no values", $"write {string.Join(", ", kind.Fields)}");
            return;
        }
        var id = new ResourceId(kind.Kind, values[0].Text);
        if (id.Nickname.Contains(LookAlikes.NotUtf8, StringComparison.Ordinal))
        {
            // The name was reported already. Two such names may differ in the file.
            _refused.TryAdd(id, values[0].At);
            return;
        }
        if (Fault(kind, id, line, values) is { } fault)
        {
            var (what, remedy) = written.Skip(1).Any(v => v.Text.StartsWith("with=", StringComparison.Ordinal))
                ? ("with is an option, not a value of this row", $"write {id}, with=... in [CM_OPTIONS]")
                : (fault.What, NodesValue.IsIn(line) ? NodesValue.Misplaced : fault.Remedy);
            bag.Error(values[0].At, what, remedy);
            if (!_known.ContainsKey(id))
                _refused.TryAdd(id, values[0].At);
            return;
        }
        _rows.Add(new ResourceRow(id, values) { Nodes = nodes });
        _known.Add(id, _rows[^1]);
    }

    /// <summary>Removes a row that a later check has refused.</summary>
    public void Refuse(ResourceRow row)
    {
        _known.Remove(row.Id);
        _refused.TryAdd(row.Id, row.At);
    }

    public bool IsKnown(ResourceId id) => _known.ContainsKey(id);

    /// <summary>The accepted row of a resource; null if there is none.</summary>
    public ResourceRow? Find(ResourceId id) => _known.GetValueOrDefault(id);

    /// <summary>Reports a nickname that has no accepted row.</summary>
    public void ReportUnlisted(ResourceId id, CmToken at, string by)
    {
        var layout = KindLayout.Of(id.Kind);
        if (_refused.TryGetValue(id, out var row))
        {
            bag.Error(
                at.At,
                $"{by} names {id}, whose row on line {row.Line} is refused",
                "correct that row; until then the entry is left out"
            );
        }
        else
        {
            bag.Error(
                at.At,
                $"{by} names {Diagnostic.Shown(id.Nickname)}, which [{layout.Section}] does not list",
                id.Nickname.Split(' ', StringSplitOptions.RemoveEmptyEntries) is { Length: > 1 } names
                    && names.All(n => _known.ContainsKey(id with { Nickname = n }))
                        ? $"separate names by commas: {string.Join(", ", names)}"
                    : OtherSpelling(id) is { } known ? $"write {known}, as in its row; it is left out"
                    : $"add a row to [{layout.Section}] or remove the name; it is left out"
            );
        }
    }

    /// <summary>The nickname of the row that differs only in case, or by a full stop or semicolon at the end; null:
    /// there is none.</summary>
    private string? OtherSpelling(ResourceId id)
    {
        _spellings ??= _known
            .Keys.DistinctBy(k => k.ToString(), StringComparer.OrdinalIgnoreCase)
            .ToDictionary(k => k.ToString(), k => k.Nickname, StringComparer.OrdinalIgnoreCase);
        return _spellings.GetValueOrDefault(id.ToString().TrimEnd('.', ';'));
    }

    /// <summary>People also write <c>ip: web</c> and <c>IP:web</c>.</summary>
    public static string NameIn(string text) =>
        text.Split(':', 2, StringSplitOptions.TrimEntries) is [var kind, var nickname]
            ? $"{kind.ToLowerInvariant()}:{nickname}"
            : text.Trim();

    /// <summary>What is wrong with a nickname; null if nothing is.</summary>
    public static (string What, string Remedy)? NameFault(string nickname) =>
        nickname switch
        {
            _ when nickname.Contains(',', StringComparison.Ordinal) => (
                $"the nickname {Diagnostic.Shown(nickname)} has a comma, which separates nicknames in lists",
                "leave the comma out"
            ),
            { Length: > CmLimits.NameLengthMax } => (
                $"the nickname is longer than {CmLimits.NameLengthMax} characters",
                "shorten it"
            ),
            ['[', ..] => (
                $"the nickname {Diagnostic.Shown(nickname)} would be taken for a section",
                "begin it with a letter or a digit"
            ),
            _ => null,
        };

    private (string What, string Remedy)? Fault(
        KindLayout kind,
        ResourceId id,
        CmLine line,
        ImmutableArray<CmToken> values
    )
    {
        // It would be taken for the script.
        if (
            kind.Kind == ResourceKind.Service
            && values.Any(v => v.Text.StartsWith("answers=", StringComparison.Ordinal))
        )
            return ("answers is an option, not a value of this row", $"write {id}, answers=... in [CM_OPTIONS]");
        if (kind.Kind == ResourceKind.Cron && values is [_, var template])
            return ("the row names no directory for the crontab", $"write {id.Nickname}, {template.Text}, /etc/cron.d");
        if (values.Length < kind.FieldsMin || values.Length > kind.Fields.Length)
        {
            var wanted =
                kind.FieldsMin == kind.Fields.Length
                    ? $"{kind.FieldsMin}"
                    : $"{kind.FieldsMin} or {kind.Fields.Length}";
            return (
                $"missing or extra values: the row has {values.Length}, not {wanted}",
                $"write {string.Join(", ", kind.Fields)}"
                    + $"{(values.Length > kind.Fields.Length ? CutValues.Remedy(line, values) : "")}"
            );
        }
        if (values.Any(v => v.Text.Length == 0))
            return ("a value is empty", "write something between its quotes; an ensure_script may be left out");
        if (NameFault(id.Nickname) is { } fault)
            return fault;
        if (_known.TryGetValue(id, out var first))
            return (
                $"{id} is listed twice (line {first.At.Line})",
                "give one of them another nickname; the first one counts"
            );
        return _rows.Count >= CmLimits.ResourcesMax
            ? ($"more than {CmLimits.ResourcesMax} resources", "split the cluster")
            : kind.Fault([.. values.Select(v => v.Text)])
                ?? CutValues.Fault(kind, line, values)
                ?? AgentFault(kind, values);
    }

    private static (string What, string Remedy)? AgentFault(KindLayout kind, ImmutableArray<CmToken> values)
    {
        var programs = values.Skip(kind.Fields.Length - kind.Programs).Select(v => v.Text).Where(OcfAgent.IsMeantBy);
        if (programs.FirstOrDefault() is not { } agent)
            return null;
        return kind.Fields[^1] == "resource_script"
            ? OcfAgent.Fault(agent)
            : (
                $"{Diagnostic.Shown(agent)} is an OCF agent, and an application is started by commands",
                $"list it in [{KindLayout.Of(ResourceKind.Service).Section}], as the resource_script of a service"
            );
    }
}
