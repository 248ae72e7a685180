using Drcm.Cli.Migration.Import.Common;
using Tomlyn;
using Tomlyn.Parsing;

namespace Drcm.Cli.Migration.Import.Reactor;

/// <summary>Turns the events of Tomlyn's parser into keys with their tables. Tomlyn's serializer is not used, because
/// it needs reflection.</summary>
internal sealed class TomlText
{
    private readonly ImmutableArray<(string, string, ImmutableArray<string>)>.Builder _found =
        ImmutableArray.CreateBuilder<(string, string, ImmutableArray<string>)>();
    private readonly Stack<Level> _open = new([new Level("", null, [])]);
    private string? _key;

    private TomlText() { }

    /// <summary>Each key with its table, as <c>promoter.resources.r0</c>, and its values.</summary>
    /// <exception cref="FormatException">The text is not valid, or exceeds a limit. The message has the
    /// line.</exception>
    public static ImmutableArray<(string Table, string Key, ImmutableArray<string> Values)> Read(string text)
    {
        var reader = new TomlText();
        try
        {
            var parser = TomlParser.Create(text);
            while (parser.MoveNext())
                reader.Add(parser);
        }
        catch (TomlException e)
        {
            throw new FormatException($"line {e.Line}: it is not valid TOML: {e.Message.Trim()}", e);
        }
        return reader._found.ToImmutable();
    }

    private void Add(TomlParser parser)
    {
        var (top, key, kind) = (_open.Peek(), _key, parser.Current.Kind);
        _key = null;
        switch (kind)
        {
            case TomlParseEventKind.PropertyName:
                _key = parser.GetPropertyName();
                SourceLimits.Check(parser.Current.Line, _open.Count, top.Path.Length + _key.Length, _found.Count);
                break;
            case TomlParseEventKind.StartTable or TomlParseEventKind.StartArray:
                SourceLimits.Check(parser.Current.Line, _open.Count, top.Path.Length, _found.Count);
                top.HasTables |= kind == TomlParseEventKind.StartTable;
                _open.Push(
                    key is null
                        ? new Level(top.Path, null, top.Values)
                        : new Level(SourceLimits.Below(top.Path, key), key, [])
                );
                break;
            case TomlParseEventKind.EndTable or TomlParseEventKind.EndArray:
                _open.Pop();
                if (
                    kind == TomlParseEventKind.EndArray
                    && top.Key is not null
                    && (top.Values.Count > 0 || !top.HasTables)
                )
                    _found.Add((_open.Peek().Path, top.Key, [.. top.Values]));
                break;
            default:
                if (Value(parser) is not { } value)
                    break;
                if (key is null)
                    top.Values.Add(value);
                else
                    _found.Add((top.Path, key, [value]));
                break;
        }
    }

    /// <summary>Null: the event is no value.</summary>
    private static string? Value(TomlParser parser) =>
        parser.Current.Kind switch
        {
            TomlParseEventKind.String => parser.GetString(),
            TomlParseEventKind.Integer => $"{parser.Current.GetInt64()}",
            TomlParseEventKind.Float => $"{parser.Current.GetDouble()}",
            TomlParseEventKind.Boolean => parser.Current.GetBoolean() ? "true" : "false",
            TomlParseEventKind.DateTime => $"{parser.Current.GetTomlDateTime()}",
            _ => null,
        };

    /// <summary>A table or list that has not ended yet.</summary>
    /// <param name="Key">Null: it is the document, or an element of a list.</param>
    private sealed record Level(string Path, string? Key, List<string> Values)
    {
        public bool HasTables { get; set; }
    }
}
