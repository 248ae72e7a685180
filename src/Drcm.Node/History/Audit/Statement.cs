using Microsoft.Data.Sqlite;

namespace Drcm.Node.History.Audit;

/// <summary>A prepared statement with parameters by position: <c>?1</c>, <c>?2</c>, … Set every parameter before each
/// run. Single-threaded.</summary>
internal sealed class Statement : IDisposable
{
    private readonly SqliteCommand _command;

    /// <exception cref="SqliteException">The statement cannot be prepared.</exception>
    public Statement(SqliteConnection connection, string text)
    {
        _command = connection.CreateCommand();
        _command.CommandText = text;
        for (var place = 1; text.Contains($"?{place}", StringComparison.Ordinal); place++)
            _command.Parameters.Add(new SqliteParameter($"?{place}", DBNull.Value));
        _command.Prepare();
    }

    /// <param name="value">Null is SQL's null.</param>
    public Statement With(int place, object? value)
    {
        _command.Parameters[place - 1].Value = value ?? DBNull.Value;
        return this;
    }

    /// <exception cref="SqliteException">The statement failed.</exception>
    public void Run() => _command.ExecuteNonQuery();

    /// <summary>The first column of the first row; null: no row.</summary>
    /// <exception cref="SqliteException">The statement failed.</exception>
    public long? Number() => _command.ExecuteScalar() as long?;

    public void Dispose() => _command.Dispose();
}
