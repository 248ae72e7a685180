using System.Collections;
using System.Reflection;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Property.Tests.Configuration;

/// <summary>All values inside a record, as text. Records compare their arrays by reference, and the text also covers
/// properties that are added later. The rule of a definition is left out, because it does not come from
/// cm.cfg.</summary>
internal static class Structure
{
    public static string Of(object? value) => string.Concat(Lines("", value));

    private static IEnumerable<string> Lines(string path, object? value)
    {
        if (
            value is null or string
            || value.GetType() is { IsPrimitive: true } or { IsEnum: true }
            || value is TimeSpan
        )
            return [$"{path} = {Convert.ToString(value, CultureInfo.InvariantCulture)}\n"];
        if (value is IEnumerable items)
            return items
                .Cast<object>()
                .SelectMany((item, i) => Lines($"{path}[{i}]", item))
                .Prepend($"{path}: {value.GetType().Name}\n");
        return value
            .GetType()
            .GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(p => p.GetIndexParameters().Length == 0 && p.Name != nameof(ClusterDefinition.UseRule))
            .SelectMany(p => Lines($"{path}.{p.Name}", p.GetValue(value)))
            .Prepend($"{path}: {value.GetType().Name}\n");
    }
}
