using Drcm.Property.Tests.Events;
using Drcm.StateMachine.Events;
using MessagePack;

namespace Drcm.Property.Tests.Project.Interfaces;

/// <summary>Stored events: the name of each, and the position and type of its fields, as the codec writes
/// them.</summary>
internal static class EventForms
{
    public static IEnumerable<string> All() => EventSamples.All.Concat(EventSamples.Grown.Values).SelectMany(Of);

    private static List<string> Of(ClusterEvent sample)
    {
        using var reader = new MessagePackReader(EventCodec.Encode(EventSamples.Batch(sample)));
        // [version, time, actor, [[name, [field, ...], reason]]]
        reader.ReadArrayHeader();
        for (var i = 0; i < 3; i++)
            reader.Skip();
        reader.ReadArrayHeader();
        reader.ReadArrayHeader();
        var name = reader.ReadString()!;
        var found = new List<string> { name };
        var fields = reader.ReadArrayHeader();
        for (var i = 1; i <= fields; i++)
        {
            found.Add($"{name} field {i}: {reader.NextMessagePackType}");
            reader.Skip();
        }
        return found;
    }
}
