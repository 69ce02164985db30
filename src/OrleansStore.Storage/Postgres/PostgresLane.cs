using System.Diagnostics.CodeAnalysis;
using Npgsql;

namespace OrleansStore.Storage.Postgres;

/// <summary>
/// A dedicated connection for one kind of call, with prepared statements. Any failure closes the connection, and the next call opens a new one.
/// </summary>
/// <remarks>
/// The connection is not pooled, because it must be closed rather than reused after an unknown outcome. It is never replaced without a failed call, because
/// the caller must then check that the server still has its earlier writes.
/// </remarks>
[SuppressMessage("Usage", "CA2213", Justification = "The semaphore has no wait handle, and a call may release it after the lane is closed.")]
internal sealed class PostgresLane(Func<CancellationToken, Task<(NpgsqlConnection, PostgresTarget)>> open, string database) : IAsyncDisposable
{
    // Guards the fields below, which calls share with the keepalive.
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly Dictionary<string, NpgsqlCommand> _prepared = [];
    private (NpgsqlConnection Connection, PostgresTarget Target)? _open;
    private StoreException? _keepAliveFailure;
    private bool _wasUsed;

    /// <summary>Runs a prepared statement.</summary>
    /// <param name="text">The statement; the same text is prepared once per connection.</param>
    /// <param name="parameters">The parameter values. Their types must be the same in every call with the same text.</param>
    /// <param name="read">Reads one row.</param>
    /// <param name="cancellationToken">Cancels the call. The connection is then closed, and the outcome is unknown.</param>
    /// <exception cref="StoreException">The call failed. The error is transient if the outcome is unknown.</exception>
    public async ValueTask<List<T>> QueryAsync<T>(
        string text, IReadOnlyList<NpgsqlParameter> parameters, Func<NpgsqlDataReader, T> read, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            (var failure, _keepAliveFailure, _wasUsed) = (_keepAliveFailure, null, true);
            return failure is null ? await RunAsync(text, parameters, read, cancellationToken) : throw failure;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Sends a statement if there was no call since the previous keepalive, so that a firewall does not drop the connection as idle.</summary>
    public async Task KeepAliveAsync(CancellationToken cancellationToken)
    {
        if (!await _turn.WaitAsync(TimeSpan.Zero, cancellationToken))
        {
            return;
        }

        try
        {
            if (!_wasUsed && _open is not null)
            {
                await RunAsync("SELECT 1", [], static _ => true, cancellationToken);
            }
        }
        catch (StoreException failure)
        {
            _keepAliveFailure = failure;
        }
        finally
        {
            _wasUsed = false;
            _turn.Release();
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => DropAsync();

    private async ValueTask<List<T>> RunAsync<T>(
        string text, IReadOnlyList<NpgsqlParameter> parameters, Func<NpgsqlDataReader, T> read, CancellationToken cancellationToken)
    {
        try
        {
            var (connection, target) = _open ??= await open(cancellationToken);
            return await target.RunAsync(
                async token =>
                {
                    var command = await PrepareAsync(connection, text, parameters, token);
                    List<T> rows;
                    await using (var reader = await command.ExecuteReaderAsync(token))
                    {
                        rows = await PostgresDatabase.ReadAllAsync(reader, read, token);
                    }

                    // The commit is confirmed only now, when the reader has received the server's message that it is ready for the next statement.
                    PostgresDatabase.RequireOpen(connection);
                    return rows;
                },
                cancellationToken);
        }
        catch (Exception exception)
        {
            await DropAsync();
            throw PostgresErrors.IsKnown(exception) ? PostgresErrors.Translate(exception, database) : exception;
        }
    }

    private async ValueTask<NpgsqlCommand> PrepareAsync(
        NpgsqlConnection connection, string text, IReadOnlyList<NpgsqlParameter> parameters, CancellationToken cancellationToken)
    {
        if (_prepared.TryGetValue(text, out var command))
        {
            for (var i = 0; i < parameters.Count; i++)
            {
                command.Parameters[i].Value = parameters[i].Value;
            }

            return command;
        }

        command = new NpgsqlCommand(text, connection);
        foreach (var parameter in parameters)
        {
            command.Parameters.Add(parameter);
        }

        await command.PrepareAsync(cancellationToken);
        _prepared.Add(text, command);
        return command;
    }

    private async ValueTask DropAsync()
    {
        _prepared.Clear();
        var connection = _open?.Connection;
        _open = null;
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
