using Microsoft.Data.Sqlite;

namespace Drcm.Node.History.Audit;

/// <summary>Runs SQL that is needed seldom; <see cref="Statement"/> is for statements that run for each row.</summary>
internal static class Sql
{
    /// <param name="values">Values for <c>$1</c>, <c>$2</c>, …</param>
    public static void Execute(this SqliteConnection connection, string text, params object[] values)
    {
        using var command = connection.Command(text, values);
        command.ExecuteNonQuery();
    }

    public static IEnumerable<T> Rows<T>(
        this SqliteConnection connection,
        string text,
        Func<SqliteDataReader, T> read,
        params object[] values
    )
    {
        using var command = connection.Command(text, values);
        using var reader = command.ExecuteReader();
        while (reader.Read())
            yield return read(reader);
    }

    /// <summary>The first column of the first row; null: there is no row, or nothing in it.</summary>
    public static long? Number(this SqliteConnection connection, string text, params object[] values) =>
        connection.Rows(text, row => row.IsDBNull(0) ? (long?)null : row.GetInt64(0), values).FirstOrDefault();

    private static SqliteCommand Command(this SqliteConnection connection, string text, object[] values)
    {
        var command = connection.CreateCommand();
        command.CommandText = text;
        for (var i = 0; i < values.Length; i++)
            command.Parameters.AddWithValue($"${i + 1}", values[i]);
        return command;
    }
}
