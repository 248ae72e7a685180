using Drcm.StateMachine.Configuration.Model.Keys;

namespace Drcm.StateMachine.Configuration.Reading;

/// <summary><c>[CM_OPTIONS]</c>: rows <c>kind:nickname, key=value, ...</c>. The row of a group applies to all its
/// members, but a member's own row has priority.</summary>
internal sealed class OptionRows(ResourceRows resources, GroupRows groups, DiagnosticBag bag)
{
    private readonly SortedDictionary<ResourceId, KeyValues> _options = [];
    private readonly SortedDictionary<string, KeyValues> _ofGroups = new(StringComparer.Ordinal);

    public KeyValues? Of(ResourceId id)
    {
        var own = _options.GetValueOrDefault(id);
        if (groups.Of(id) is not { } group || !_ofGroups.TryGetValue(group.Nickname, out var common))
            return own;
        own?.AddMissing(common);
        return own ?? common;
    }

    /// <summary>The line of the option, or else of the group, that relates the resource to others: <c> (line 7)</c>.
    /// Empty if there is none.</summary>
    public string LineOf(ResourceId id, params ReadOnlySpan<string> keys)
    {
        foreach (var key in keys)
        {
            if (Of(id) is { } row && row.Has(key))
                return $" (line {row.PositionOf(key).Line})";
        }
        return groups.Of(id) is { } group
            ? $" ({group.Name}, line {groups.Rows.First(r => r.Group == group).At.Line})"
            : "";
    }

    /// <param name="bare">The resource with the values of its columns, and with the failback policy of the
    /// cluster.</param>
    public ResourceDefinition Read(ResourceRow row, ResourceDefinition bare) =>
        OptionKeys.All.Read(Of(row.Id) ?? new KeyValues(KeyTable.Options, row.Values[0], bag), bare);

    public void Add(CmLine line)
    {
        var values = line.Values();
        if (!values.IsEmpty && GroupDefinition.NicknameIn(ResourceRows.NameIn(values[0].Text)) is { } nickname)
        {
            if (groups.Find(nickname) is null)
                groups.ReportUnlisted(values[0], nickname, "[CM_OPTIONS]");
            else
                Add(_ofGroups, nickname, values);
            return;
        }
        if (values.IsEmpty || !ResourceId.TryParse(ResourceRows.NameIn(values[0].Text), out var id))
        {
            bag.Error(
                line.At,
                "an options row does not begin with kind:nickname",
                $"begin it with {string.Join(", ", KindLayout.All.SkipLast(1).Select(k => $"{k.Word}:"))} or "
                    + $"{KindLayout.All[^1].Word}: and a nickname, or with group: "
                    + $"and one of [{GroupDefinition.Section}]"
            );
            return;
        }
        if (!resources.IsKnown(id))
        {
            resources.ReportUnlisted(id, values[0], "[CM_OPTIONS]");
            return;
        }
        Add(_options, id, values);
    }

    private void Add<T>(SortedDictionary<T, KeyValues> rows, T owner, ImmutableArray<CmToken> values)
        where T : notnull
    {
        if (!rows.TryGetValue(owner, out var options))
            rows.Add(owner, options = new KeyValues(KeyTable.Options, values[0], bag));
        foreach (var value in values.Skip(1))
            options.AddPiece(value, "for example exclusive=yes");
    }
}
