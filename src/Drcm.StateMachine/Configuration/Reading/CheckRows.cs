using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Configuration.Model.Ocf;

namespace Drcm.StateMachine.Configuration.Reading;

/// <summary><c>[CM_CHECKS]</c>: rows <c>nickname, what has to be good, key=value, …</c>. A row with an error is left
/// out.</summary>
internal sealed class CheckRows(DiagnosticBag bag)
{
    private const string Quoting = "put double quotes around all of it, and write each one inside twice";

    private readonly List<(CheckDefinition Check, SourcePosition At)> _rows = [];
    private readonly SortedSet<string> _named = new(StringComparer.Ordinal);

    public ImmutableArray<CheckDefinition> All => [.. _rows.Select(r => r.Check)];

    public void Add(CmLine line)
    {
        var values = line.Values();
        if (values.Length < CheckDefinition.Fields.Length)
        {
            bag.Error(
                line.At,
                "a check needs a nickname and what has to be good",
                $"write for example haproxy, service haproxy; possible are {CheckTarget.Forms}"
            );
            return;
        }
        if (Fault(values) is { } fault)
        {
            bag.Error(fault.At, fault.What, $"{fault.Remedy}; the row is left out");
            return;
        }
        if (IsCutByComma(values))
            bag.Warn(values[2].At, $"a comma ends check:{values[0].Text} here, so the rest is not checked", Quoting);
        var keys = new KeyValues(KeyTable.Checks, values[0], bag);
        foreach (var token in values.Skip(CheckDefinition.Fields.Length))
            keys.AddPiece(token, "for example fall=3");
        _rows.Add(
            (
                CheckKeys.All.Read(keys, new CheckDefinition { Nickname = values[0].Text, Target = values[1].Text }),
                line.At
            )
        );
    }

    public IEnumerable<KeyValuePair<string, SourcePosition>> Positions =>
        _rows.Select(r => KeyValuePair.Create(r.Check.Name, r.At));

    /// <summary>Whether there is a check with this name. A resource that names it uses it.</summary>
    public bool TryName(string nickname)
    {
        if (!_rows.Any(r => r.Check.Nickname == nickname))
            return false;
        _named.Add(nickname);
        return true;
    }

    /// <summary>What a name that no row has may stand for.</summary>
    public string RemedyFor(string nickname) =>
        _rows.Count == 0
            ? $"add a row to [{CheckDefinition.Section}]"
            : Nearest.Remedy(nickname, [.. _rows.Select(r => r.Check.Nickname)]);

    public void ReportUnnamed()
    {
        foreach (var (check, at) in _rows.Where(r => !_named.Contains(r.Check.Nickname)))
            bag.Warn(
                at,
                $"no resource has {check.Name} in its with, so nothing depends on it",
                $"add it in [CM_OPTIONS], for example ip:web, with={check.Name}"
            );
    }

    /// <summary>Reports resources that would follow a role, although their data decide where they may run, or they are
    /// meant to run on several nodes.</summary>
    public void ReportUnfitForRoles(ClusterDefinition definition)
    {
        if (bag.HasFatal || !_rows.Exists(row => row.Check.IsRole))
            return;
        var topology = Topology.Of(definition);
        var unfit =
            from slot in topology.InOrder
            where slot.Id.Resource.Kind is not (ResourceKind.Ip or ResourceKind.Application or ResourceKind.Cron)
            from role in topology.RolesOf(slot.Unit)
            select (slot.Id.Resource, Role: role);
        foreach (var (resource, role) in unfit.Distinct())
            bag.Error(
                _rows.Find(row => row.Check.Nickname == role).At,
                $"{resource} would follow check:{role}, but only addresses, applications and crontabs can follow a "
                    + "check with expect=one",
                $"take {resource} out of its group, or check:{role} out of its with"
            );
    }

    /// <summary>Something that is no key of a check follows its target after a comma, without a blank.</summary>
    private static bool IsCutByComma(ImmutableArray<CmToken> values) =>
        values is [_, var target, var next, ..]
        && next.At.Column == target.At.Column + target.Text.Length + 1
        && KeyTable.Checks.Find(next.Text.Split('=')[0].Trim()) is null;

    private (SourcePosition At, string What, string Remedy)? Fault(ImmutableArray<CmToken> values)
    {
        var (nickname, target) = (values[0], values[1]);
        if (ResourceRows.NameFault(nickname.Text) is { } fault)
            return (nickname.At, fault.What, fault.Remedy);
        if (nickname.Text.Length == 0 || nickname.Text.Contains(' ', StringComparison.Ordinal))
            return (nickname.At, $"{Diagnostic.Shown(nickname.Text)} is no nickname", "write one word");
        if (_rows.FirstOrDefault(r => r.Check.Nickname == nickname.Text) is { Check: not null } first)
            return (
                nickname.At,
                $"check:{nickname.Text} is listed twice (line {first.At.Line})",
                "give it another nickname"
            );
        if (_rows.Count >= CheckDefinition.CountMax)
            return (
                nickname.At,
                $"there are more than {CheckDefinition.CountMax} checks",
                "let one program make several of them"
            );
        if (OcfAgent.Fault(target.Text) is { } agent)
            return (target.At, agent.What, agent.Remedy);
        if (CheckTarget.Parse(target.Text) is not { } parsed)
            return (
                target.At,
                $"{Diagnostic.Shown(target.Text)} is nothing that can be checked",
                $"write {CheckTarget.Forms}"
            );
        if (parsed.Kind != CheckKind.Program || ShellWords.TrySplit(target.Text, out _, out var problem))
            return null;
        var remedy = IsCutByComma(values) ? $"a comma ends it: {Quoting}" : "correct its quotes";
        return (target.At, $"the program of check:{nickname.Text} cannot be read: {problem}", remedy);
    }
}
