using Npgsql;

namespace OrleansStore.Storage.Postgres;

/// <summary>Runs calls on the shared connections to a database, and translates their failures. Safe for concurrent use.</summary>
/// <remarks>Blocking queries have their own connections. An asynchronous call that holds a connection may need the thread that waits for one.</remarks>
internal sealed class PostgresPool(NpgsqlDataSource source, NpgsqlDataSource blocking, string name)
{
    private const int ScanSeconds = 900;

    public async ValueTask<T> RunAsync<T>(Func<NpgsqlConnection, Task<T>> call, CancellationToken cancellationToken)
    {
        try
        {
            await using var connection = await source.OpenConnectionAsync(cancellationToken);
            var result = await call(connection);
            PostgresDatabase.RequireOpen(connection);
            return result;
        }
        catch (Exception exception) when (PostgresErrors.IsKnown(exception))
        {
            throw Translate(exception);
        }
    }

    /// <summary>Runs a statement that may visit so many rows that it exceeds the usual timeout.</summary>
    public ValueTask<List<T>> ScanAsync<T>(string text, NpgsqlParameter[] parameters, Func<NpgsqlDataReader, T> read, CancellationToken cancellationToken) =>
        RunAsync(
            async connection =>
            {
                await using var command = new NpgsqlCommand(text, connection) { CommandTimeout = ScanSeconds };
                command.Parameters.AddRange(parameters);
                await using var reader = await command.ExecuteReaderAsync(cancellationToken);
                return await PostgresDatabase.ReadAllAsync(reader, read, cancellationToken);
            },
            cancellationToken);

    /// <summary>Runs a prepared query on a connection of the pool, and blocks the calling thread.</summary>
    public List<T> Query<T>(string text, NpgsqlParameter[] parameters, Func<NpgsqlDataReader, T> read)
    {
        try
        {
            using var connection = blocking.OpenConnection();
            using var command = new NpgsqlCommand(text, connection);
            command.Parameters.AddRange(parameters);
            command.Prepare();
            using var reader = command.ExecuteReader();
            List<T> rows = [];
            while (reader.Read())
            {
                rows.Add(read(reader));
            }

            return rows;
        }
        catch (Exception exception) when (PostgresErrors.IsKnown(exception))
        {
            throw Translate(exception);
        }
    }

    private StoreException Translate(Exception exception)
    {
        if (exception.GetBaseException() is TimeoutException)
        {
            // The server may be gone, in which case every idle connection would cause the same timeout for its next user.
            source.Clear();
            blocking.Clear();
        }

        return PostgresErrors.Translate(exception, name);
    }
}
