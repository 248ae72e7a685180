using Drcm.StateMachine.Configuration.Model.Keys;

namespace Drcm.StateMachine.Configuration.Stored;

/// <summary>The rows of resources, and those of <c>[CM_OPTIONS]</c> that belong to them.</summary>
internal sealed class StoredResources
{
    private readonly List<(ResourceId Id, StoredLine Line, string[] Values)> _rows = [];
    private readonly SortedDictionary<ResourceId, StoredPairs> _options = [];

    /// <returns>False if the section is about something else.</returns>
    public bool Take(StoredSection section)
    {
        if (section.Name == "CM_OPTIONS")
        {
            foreach (var line in section.Lines)
                AddOptions(line, line.Values());
            return true;
        }
        if (KindLayout.All.FirstOrDefault(k => k.Section == section.Name) is not { } kind)
            return false;
        foreach (var line in section.Lines)
        {
            var values = line.Values();
            _rows.Add((new ResourceId(kind.Kind, values[0]), line, values));
        }
        return true;
    }

    public ImmutableArray<ResourceDefinition> Read() => [.. _rows.Select(r => Resource(r.Id, r.Line, r.Values))];

    private void AddOptions(StoredLine line, string[] values)
    {
        if (!ResourceId.TryParse(values[0], out var id))
            throw line.Unknown($"unknown resource {values[0]}");
        if (!_options.TryAdd(id, StoredPairs.Of(line, values.Skip(1))))
            throw line.Damaged($"{id} is given twice");
    }

    private ResourceDefinition Resource(ResourceId id, StoredLine line, string[] values)
    {
        if (!_options.Remove(id, out var options))
            throw line.Damaged($"{id} has no options");
        var row = KindLayout.Of(id.Kind).OfRow(id, [.. values])
            ?? throw line.Unknown($"a row of {values.Length} values for {id}");
        return OptionKeys.All.ReadStored(options, row);
    }
}
