using Npgsql;

namespace OrleansStore.Storage.Postgres;

/// <summary>
/// A dedicated connection for one kind of call, with prepared statements. Any failure closes the connection, and the next call opens a new one.
/// </summary>
/// <remarks>
/// The connection is not pooled, because it must be closed rather than reused after an unknown outcome. Only one caller may use it at a time.
/// </remarks>
internal sealed class PostgresLane(NpgsqlDataSource unpooled, string database) : IAsyncDisposable
{
    private readonly Dictionary<string, NpgsqlCommand> _prepared = [];
    private NpgsqlConnection? _connection;

    /// <summary>Runs a prepared statement.</summary>
    /// <param name="text">The statement; the same text is prepared once per connection.</param>
    /// <param name="parameters">The parameter values. Their types must be the same in every call with the same text.</param>
    /// <param name="read">Reads the rows.</param>
    /// <param name="cancellationToken">Cancels the call. The connection is then closed, and the outcome is unknown.</param>
    /// <exception cref="StoreException">The call failed. The error is transient if the outcome is unknown.</exception>
    public async ValueTask<T> ExecuteAsync<T>(
        string text, IReadOnlyList<NpgsqlParameter> parameters, Func<NpgsqlDataReader, ValueTask<T>> read, CancellationToken cancellationToken)
    {
        try
        {
            _connection ??= await unpooled.OpenConnectionAsync(cancellationToken);
            if (_prepared.TryGetValue(text, out var command))
            {
                for (var i = 0; i < parameters.Count; i++)
                {
                    command.Parameters[i].Value = parameters[i].Value;
                }
            }
            else
            {
                command = new NpgsqlCommand(text, _connection);
                foreach (var parameter in parameters)
                {
                    command.Parameters.Add(parameter);
                }

                await command.PrepareAsync(cancellationToken);
                _prepared.Add(text, command);
            }

            T result;
            await using (var reader = await command.ExecuteReaderAsync(cancellationToken))
            {
                result = await read(reader);
            }

            // The commit is confirmed only now, when the reader has received the server's message that it is ready for the next statement.
            PostgresDatabase.RequireOpen(_connection);
            return result;
        }
        catch (Exception exception)
        {
            await DropAsync();
            throw PostgresErrors.IsKnown(exception) ? PostgresErrors.Translate(exception, database) : exception;
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => DropAsync();

    private async ValueTask DropAsync()
    {
        _prepared.Clear();
        var connection = _connection;
        _connection = null;
        if (connection is null)
        {
            return;
        }

        try
        {
            await connection.DisposeAsync();
        }
        catch (Exception exception) when (PostgresErrors.IsKnown(exception))
        {
            // The connection is broken already, so errors while closing it are expected.
        }
    }
}
