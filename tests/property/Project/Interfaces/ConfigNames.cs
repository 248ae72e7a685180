using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Reading.Places;

namespace Drcm.Property.Tests.Project.Interfaces;

/// <summary>cm.cfg: sections, their keys in every spelling, and the columns of their rows.</summary>
internal static class ConfigNames
{
    public static IEnumerable<string> All() =>
        [
            .. ProgramWords.Like("CM_[A-Z]+").Where(IsSection).Select(name => $"[{name}]"),
            .. KeyTable.All.SelectMany(s => s.Keys.Concat(s.Reserved).Select(key => $"{s.Name} {key}")),
            .. KeyTable.All.SelectMany(s => s.Spellings.Select(p => $"{s.Name} {p.Key}, which means {p.Value}")),
            .. KindLayout.All.SelectMany(k => k.Fields.Select((field, i) => $"[{k.Section}] column {i + 1}: {field}")),
            .. KindLayout.All.SelectMany(k =>
                Enumerable
                    .Range(k.FieldsMin, k.Fields.Length - k.FieldsMin + 1)
                    .Select(count => $"[{k.Section}] rows of {count} columns")
            ),
            $"last value of a resource or group: {NodesValue.Key}={NodesValue.All}",
            .. ReplicationDefinition.Fields.Select(
                (field, i) => $"[{ReplicationDefinition.Section}] column {i + 1}: {field}"
            ),
            .. Enum.GetValues<AlertChannel>().Select(channel => $"[CM_ALERTS] column 1: {AlertRow.Word(channel)}"),
            .. IncidentKinds.All.Select(kind => $"[CM_ALERTS] events={kind}"),
        ];

    private static bool IsSection(string name) =>
        !CmConfigReader
            .Read($"[{name}]\n")
            .Diagnostics.Any(d => d.What.Contains("unknown section", StringComparison.Ordinal));
}
