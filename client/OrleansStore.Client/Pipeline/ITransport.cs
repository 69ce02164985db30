namespace OrleansStore.Client.Pipeline;

/// <summary>Executes requests: over HTTP, through grains, or by passing them to another transport. Safe for concurrent use.</summary>
internal interface ITransport
{
    /// <summary>The transport for files, with what this transport and those below it add to each request.</summary>
    /// <exception cref="NotSupportedException">This transport does not serve files.</exception>
    FileScope Files => throw new NotSupportedException("This store does not support files. Use the Files of a store of this library, or of a view of one.");

    /// <summary>Whether it serves <see cref="Request.GetBatch"/> and <see cref="Request.PutBatch"/>. Otherwise each key needs its own request.</summary>
    bool SupportsBatches => false;

    ClientSettings Settings => ClientSettings.Default;

    StorePlace Place => new(this, Keyspace: null);

    /// <summary>Executes a request, with all its retries.</summary>
    /// <exception cref="NotSupportedException">This transport does not serve the request.</exception>
    ValueTask<T> ExecuteAsync<T>(UnaryRequest<T> request, CancellationToken cancellationToken);

    /// <summary>Executes a request as the caller enumerates the result.</summary>
    /// <exception cref="NotSupportedException">This transport does not serve the request.</exception>
    IAsyncEnumerable<T> StreamAsync<T>(StreamRequest<T> request, CancellationToken cancellationToken);
}
