namespace OrleansStore.Verification.Histories;

/// <summary>Records the requests and responses of clients. Safe for concurrent use.</summary>
/// <remarks>
/// An operation is recorded when it begins, so one that never gets a response stays in the history as an operation that may have taken effect.
/// </remarks>
public sealed class History
{
    private readonly Lock _gate = new();
    private readonly List<ClientOperation> _operations = [];

    /// <summary>A copy of all operations so far, in the order in which they began.</summary>
    public IReadOnlyList<ClientOperation> Operations
    {
        get
        {
            lock (_gate)
            {
                return [.. _operations];
            }
        }
    }

    /// <summary>Records the start of a read.</summary>
    /// <param name="client">The client that issues the read.</param>
    /// <param name="key">The key.</param>
    /// <param name="now">The current time, read before the request is sent.</param>
    /// <returns>The operation number to pass to <see cref="EndRead"/>.</returns>
    public int BeginRead(int client, StoreKey key, TimeSpan now) => Add(new ReadOperation(client, now, null, key, null));

    /// <summary>Records the result of a read.</summary>
    /// <param name="operation">The operation number returned by <see cref="BeginRead"/>.</param>
    /// <param name="result">The result.</param>
    /// <param name="now">The current time, read after the response arrived.</param>
    /// <exception cref="InvalidOperationException">The operation is not a read, or has already ended.</exception>
    public void EndRead(int operation, ReadResult result, TimeSpan now) => Update<ReadOperation>(operation, read => read with { End = now, Result = result });

    /// <summary>Records the start of a transaction.</summary>
    /// <param name="client">The client that issues the transaction.</param>
    /// <param name="transaction">The transaction.</param>
    /// <param name="now">The current time, read before the request is sent.</param>
    /// <returns>The operation number to pass to <see cref="EndWrite"/>.</returns>
    public int BeginWrite(int client, Transaction transaction, TimeSpan now) => Add(new WriteOperation(client, now, null, transaction, null));

    /// <summary>Records the result of a transaction.</summary>
    /// <param name="operation">The operation number returned by <see cref="BeginWrite"/>.</param>
    /// <param name="result">The result.</param>
    /// <param name="now">The current time, read after the response arrived.</param>
    /// <exception cref="InvalidOperationException">The operation is not a transaction, or has already ended.</exception>
    public void EndWrite(int operation, WriteResult result, TimeSpan now) =>
        Update<WriteOperation>(operation, write => write with { End = now, Result = result });

    private int Add(ClientOperation operation)
    {
        lock (_gate)
        {
            _operations.Add(operation);
            return _operations.Count - 1;
        }
    }

    private void Update<T>(int index, Func<T, ClientOperation> answer)
        where T : ClientOperation
    {
        lock (_gate)
        {
            if (_operations[index] is not T { End: null } operation)
            {
                throw new InvalidOperationException($"Operation {index} is not a {typeof(T).Name}, or has already been answered.");
            }

            _operations[index] = answer(operation);
        }
    }
}
