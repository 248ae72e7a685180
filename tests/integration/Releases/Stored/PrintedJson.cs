using System.Text.Json;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Stored;

/// <summary>Checks that a program still prints everything that it printed in an earlier release. Fields may be added,
/// but not removed or changed.</summary>
internal static class PrintedJson
{
    /// <param name="except">Names of properties whose values may differ. Lists and objects with these names are
    /// compared.</param>
    public static void AssertWithin(JsonElement earlier, JsonElement now, params string[] except) =>
        Assert.Empty(Differences("", earlier, now, except).Take(10));

    private static IEnumerable<string> Differences(string path, JsonElement earlier, JsonElement now, string[] except)
    {
        if (earlier.ValueKind != now.ValueKind)
            return [$"{path} was {earlier}, is {now}"];
        return earlier.ValueKind switch
        {
            JsonValueKind.Object => earlier
                .EnumerateObject()
                .Where(p =>
                    p.Value.ValueKind is JsonValueKind.Array or JsonValueKind.Object
                    || !except.Contains(p.Name, StringComparer.Ordinal)
                )
                .SelectMany(p =>
                    now.TryGetProperty(p.Name, out var value)
                        ? Differences($"{path}.{p.Name}", p.Value, value, except)
                        : [$"{path}.{p.Name} is missing"]
                ),
            JsonValueKind.Array when earlier.GetArrayLength() != now.GetArrayLength() =>
            [
                $"{path} had {earlier.GetArrayLength()} items, has {now.GetArrayLength()}",
            ],
            JsonValueKind.Array => earlier
                .EnumerateArray()
                .Zip(now.EnumerateArray())
                .SelectMany((pair, i) => Differences($"{path}[{i}]", pair.First, pair.Second, except)),
            _ => JsonElement.DeepEquals(earlier, now) ? [] : [$"{path} was {earlier}, is {now}"],
        };
    }
}
