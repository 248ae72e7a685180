using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Drcm.Property.Tests.Views.Status;

/// <summary>The schemas of OpenAPI for what the serialiser writes. JsonSchemaExporter would repeat each record where it
/// is used, and knows no words for enumerations with a converter of their own.</summary>
internal static class OpenApiSchemas
{
    /// <summary>These records and all that they contain, by name.</summary>
    public static JsonObject Of(params JsonTypeInfo[] forms)
    {
        var named = new SortedDictionary<string, JsonNode>(StringComparer.Ordinal)
        {
            ["Error"] = Record(
                new JsonObject { ["error"] = Typed("string"), ["remedy"] = Typed("string") },
                ["error", "remedy"]
            ),
        };
        foreach (var form in forms)
            Schema(form, named);
        return new JsonObject(named.Select(n => KeyValuePair.Create(n.Key, (JsonNode?)n.Value)));
    }

    private static JsonObject Schema(JsonTypeInfo form, SortedDictionary<string, JsonNode> named)
    {
        JsonObject Inner(Type type) => Schema(form.Options.GetTypeInfo(type), named);
        if (Nullable.GetUnderlyingType(form.Type) is { } type)
            return Inner(type);
        switch (form.Kind)
        {
            case JsonTypeInfoKind.Enumerable:
                return new() { ["type"] = "array", ["items"] = Inner(form.ElementType!) };
            case JsonTypeInfoKind.Dictionary:
                return new() { ["type"] = "object", ["additionalProperties"] = Inner(form.ElementType!) };
            case JsonTypeInfoKind.None:
                return Value(form);
        }
        if (named.TryAdd(form.Type.Name, new JsonObject()))
        {
            var written = form.Properties.Where(p => p.Get is not null).ToArray();
            var fields = new JsonObject();
            foreach (var field in written)
            {
                var schema = Inner(field.PropertyType);
                fields[field.Name] = field.IsGetNullable ? OrNull(schema) : schema;
            }
            named[form.Type.Name] = Record(
                fields,
                written.Where(p => !p.IsGetNullable && p.IsRequired).Select(p => p.Name)
            );
        }
        return new() { ["$ref"] = $"#/components/schemas/{form.Type.Name}" };
    }

    private static JsonObject Value(JsonTypeInfo form)
    {
        var type = form.Type;
        if (type == typeof(DateTimeOffset))
            return new() { ["type"] = "string", ["format"] = "date-time" };
        if (!type.IsEnum)
            return Typed(
                type == typeof(bool) ? "boolean"
                : type == typeof(double) ? "number"
                : type.IsPrimitive ? "integer"
                : "string"
            );
        JsonNode?[] words =
        [
            .. Enum.GetValues(type).Cast<object>().Select(v => JsonSerializer.SerializeToNode(v, form)),
        ];
        var kind = words[0]!.GetValueKind() == JsonValueKind.String ? "string" : "integer";
        return new() { ["type"] = kind, ["enum"] = new JsonArray(words) };
    }

    private static JsonObject OrNull(JsonObject schema)
    {
        if (schema["type"] is not { } type || schema.ContainsKey("enum"))
            return new() { ["anyOf"] = new JsonArray(schema, Typed("null")) };
        schema["type"] = new JsonArray($"{type}", "null");
        return schema;
    }

    private static JsonObject Record(JsonObject fields, IEnumerable<string> required) =>
        new()
        {
            ["type"] = "object",
            ["properties"] = fields,
            ["required"] = new JsonArray([.. required.Select(r => JsonValue.Create(r))]),
        };

    private static JsonObject Typed(string type) => new() { ["type"] = type };
}
