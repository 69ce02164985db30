using System.Diagnostics.CodeAnalysis;
using Npgsql;

namespace OrleansStore.Storage.Postgres;

/// <summary>Runs calls on shared connections to the primary, translates their failures, and judges whether they work. Safe for concurrent use.</summary>
[SuppressMessage("Usage", "CA2213", Justification = "The semaphore has no wait handle, and a call may release it after the pool is closed.")]
internal sealed class PostgresPool(PostgresPrimary primary, int size, TimeSpan statementTimeout, TimeProvider time) : IDisposable
{
    private const int ScanSeconds = 900;

    // A single failure, such as that of a connection which the server has closed, says nothing about the next call.
    private static readonly TimeSpan FailingLimit = TimeSpan.FromSeconds(3);

    // Calls wait here and not in Npgsql, which has one timeout for that wait and for connecting.
    private readonly SemaphoreSlim _slots = new(size, size);

    // Guards the fields below.
    private readonly Lock _gate = new();
    private readonly LinkedList<long> _callStarts = [];
    private (PostgresTarget Target, NpgsqlDataSource Source)? _open;
    private (long First, long Last, string Reason)? _failures;
    private bool _isDisposed;

    /// <summary>A description of the database, without secrets.</summary>
    public string Name => primary.Name;

    /// <summary>Describes calls that keep failing or are overdue; null if there are none. The wait for a free connection does not count as overdue.</summary>
    public string? Impediment
    {
        get
        {
            lock (_gate)
            {
                var limit = statementTimeout / 2;
                return _failures is var (first, last, reason) && time.GetElapsedTime(first, last) >= FailingLimit ? reason
                    : _callStarts.First is { } oldest && time.GetElapsedTime(oldest.Value) > limit
                        ? $"A statement on {Name} has not completed for over {limit.TotalSeconds:0} s."
                    : null;
            }
        }
    }

    /// <summary>Runs a call, which must use the token that it is given.</summary>
    public ValueTask<T> RunAsync<T>(Func<NpgsqlConnection, CancellationToken, Task<T>> call, CancellationToken cancellationToken) =>
        RunAsync(call, isLong: false, cancellationToken);

    /// <summary>Runs a call that is never overdue, because its statements have their own timeouts.</summary>
    public ValueTask<T> RunLongAsync<T>(Func<NpgsqlConnection, CancellationToken, Task<T>> call, CancellationToken cancellationToken) =>
        RunAsync(call, isLong: true, cancellationToken);

    /// <summary>Runs a statement and reads all its rows.</summary>
    public ValueTask<List<T>> QueryAsync<T>(
        string text, IReadOnlyList<NpgsqlParameter> parameters, Func<NpgsqlDataReader, T> read, CancellationToken cancellationToken) =>
        RunAsync((connection, token) => PostgresDatabase.QueryAsync(connection, text, parameters, read, token), cancellationToken);

    /// <summary>Runs a statement that may visit so many rows that it exceeds the usual timeout.</summary>
    public ValueTask<List<T>> ScanAsync<T>(string text, NpgsqlParameter[] parameters, Func<NpgsqlDataReader, T> read, CancellationToken cancellationToken) =>
        RunLongAsync(
            async (connection, token) =>
            {
                await using var command = new NpgsqlCommand(text, connection) { CommandTimeout = ScanSeconds };
                command.Parameters.AddRange(parameters);
                await using var reader = await command.ExecuteReaderAsync(token);
                return await PostgresDatabase.ReadAllAsync(reader, read, token);
            },
            cancellationToken);

    /// <summary>Runs a prepared query, and blocks the calling thread.</summary>
    public List<T> Query<T>(string text, NpgsqlParameter[] parameters, Func<NpgsqlDataReader, T> read)
    {
        RequireSlot(_slots.Wait(primary.WaitTimeout));
        var start = Begin(isLong: false);
        PostgresTarget? target = null;
        try
        {
            (target, var source) = Follow();
            using var connection = source.OpenConnection();
            using var command = new NpgsqlCommand(text, connection);
            command.Parameters.AddRange(parameters);
            command.Prepare();
            using var reader = command.ExecuteReader();
            List<T> rows = [];
            while (reader.Read())
            {
                rows.Add(read(reader));
            }

            return Succeed(rows);
        }
        catch (Exception exception) when (PostgresErrors.IsKnown(exception))
        {
            throw Fail(exception);
        }
        catch (Exception exception) when (target?.IsCausedByEnd(exception) == true)
        {
            throw Fail(target.Ended());
        }
        finally
        {
            End(start);
        }
    }

    /// <summary>
    /// Closes the connections to a former primary, and tests the pool if its last call failed. A silo that is not ready gets no requests, so nothing else
    /// would show that the pool works again.
    /// </summary>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        bool isFailing;
        lock (_gate)
        {
            Follow();
            isFailing = _failures is not null;
        }

        try
        {
            if (isFailing)
            {
                await QueryAsync("SELECT 1", [], static _ => true, cancellationToken);
            }
        }
        catch (StoreException failure)
        {
            // Even a permanent error, such as a refused login, means that the pool has no connection.
            NoteFailure(failure);
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _open?.Source.Dispose();
        }
    }

    private async ValueTask<T> RunAsync<T>(Func<NpgsqlConnection, CancellationToken, Task<T>> call, bool isLong, CancellationToken cancellationToken)
    {
        RequireSlot(await _slots.WaitAsync(primary.WaitTimeout, cancellationToken));
        var start = Begin(isLong);
        try
        {
            var (target, source) = Follow();
            return Succeed(await target.RunAsync(
                async token =>
                {
                    await using var connection = await source.OpenConnectionAsync(token);
                    var result = await call(connection, token);
                    PostgresDatabase.RequireOpen(connection);
                    return result;
                },
                cancellationToken));
        }
        catch (Exception exception) when (PostgresErrors.IsKnown(exception))
        {
            throw Fail(exception);
        }
        finally
        {
            End(start);
        }
    }

    private (PostgresTarget Target, NpgsqlDataSource Source) Follow()
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            var target = primary.Current;
            if (_open?.Target != target)
            {
                _open?.Source.Dispose();
                _open = (target, primary.CreatePool(target, statementTimeout, size));
            }

            return _open.Value;
        }
    }

    private void RequireSlot(bool isFree)
    {
        if (!isFree)
        {
            throw Fail(new IOException($"all {size} connections of a pool stayed busy for {primary.WaitTimeout.TotalSeconds:0} s"));
        }
    }

    private LinkedListNode<long>? Begin(bool isLong)
    {
        lock (_gate)
        {
            return isLong ? null : _callStarts.AddLast(time.GetTimestamp());
        }
    }

    private void End(LinkedListNode<long>? start)
    {
        lock (_gate)
        {
            start?.List!.Remove(start);
        }

        _slots.Release();
    }

    private T Succeed<T>(T result)
    {
        lock (_gate)
        {
            _failures = null;
        }

        return result;
    }

    private StoreException Fail(Exception exception)
    {
        if (exception.GetBaseException() is TimeoutException or PostgresException { SqlState: PostgresErrorCodes.ReadOnlySqlTransaction })
        {
            // The server is gone or has become read-only, so every idle connection would fail its next user in the same way.
            lock (_gate)
            {
                _open?.Source.Clear();
            }
        }

        var failure = PostgresErrors.Translate(exception, Name);
        if (failure.Code != ErrorCode.DiskFull)
        {
            NoteFailure(failure);
        }

        return failure;
    }

    private void NoteFailure(StoreException failure)
    {
        lock (_gate)
        {
            var now = time.GetTimestamp();
            _failures = (_failures?.First ?? now, now, failure.Message);
        }
    }
}
