using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Drcm.Node.History.AuditTool;

/// <summary>Reports for programs: JSON, or CSV by RFC 4180 with line feeds and a heading.</summary>
internal static class MachineText
{
    public static void WriteCsv(TextWriter output, IReadOnlyList<string> headings, IEnumerable<object?[]> rows)
    {
        output.Write($"{string.Join(',', headings)}\n");
        foreach (var row in rows)
            output.Write($"{string.Join(',', row.Select(Cell))}\n");
    }

    /// <summary>Writes the report as JSON or CSV, if one of them was asked for.</summary>
    /// <returns>False: a table was asked for, and nothing was written.</returns>
    public static bool TryWriteReport<T>(
        AuditFormat format,
        TextWriter output,
        T report,
        JsonTypeInfo<T> type,
        IReadOnlyList<string> headings,
        IEnumerable<object?[]> rows
    )
    {
        if (format == AuditFormat.Json)
            output.Write($"{JsonSerializer.Serialize(report, type)}\n");
        else if (format == AuditFormat.Csv)
            WriteCsv(output, headings, rows);
        return format != AuditFormat.Table;
    }

    private static string Cell(object? value)
    {
        var text = value switch
        {
            null => "",
            DateTimeOffset at => at.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture),
            bool word => word ? "1" : "0",
            IFormattable number => number.ToString(null, CultureInfo.InvariantCulture),
            _ => value.ToString() ?? "",
        };
        return text.AsSpan().IndexOfAny(",\"\n\r") < 0 ? text : $"\"{text.Replace("\"", "\"\"")}\"";
    }
}
