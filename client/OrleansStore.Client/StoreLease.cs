namespace OrleansStore.Client;

/// <summary>
/// A lease that this process keeps alive until it is disposed of or lost. Records attached to it (<see cref="WriteOptions.Lease"/>) are deleted when it ends,
/// in all buckets.
/// </summary>
/// <remarks>Safe for concurrent use.</remarks>
public sealed class StoreLease : IAsyncDisposable
{
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(3);

    private readonly ILeaseSource _source;
    private readonly KeepAliveLoop _keepAlive;

    /// <param name="source">The store that granted the lease.</param>
    /// <param name="id">Its id.</param>
    /// <param name="timeToLive">Its time to live.</param>
    /// <param name="sentAt">The send time of the request that last confirmed the lock or lease.</param>
    internal StoreLease(ILeaseSource source, LeaseId id, TimeSpan timeToLive, long sentAt)
    {
        (_source, Id, TimeToLive) = (source, id, timeToLive);

        // A lease that is reported as lost is also revoked. Otherwise its records could represent a process that has given up.
        _keepAlive = new KeepAliveLoop(source.LeaseClock, timeToLive, sentAt, (timeout, end) => source.KeepLeaseWithOthersAsync(id, timeout, end), TryEndAsync);
        _keepAlive.Start(sentAt);
    }

    /// <summary>The id that attaches records to the lease.</summary>
    public LeaseId Id { get; }

    /// <summary>How long the lease outlives this process.</summary>
    public TimeSpan TimeToLive { get; }

    /// <summary>Cancelled as soon as the lease may have expired with all its records, or when this object ends it.</summary>
    public CancellationToken Lost => _keepAlive.Lost;

    /// <summary>Revokes the lease and deletes its records. Records outside the lease's home bucket may remain readable for a moment.</summary>
    /// <param name="cancellationToken">Cancels the call. The lease then expires after its time to live.</param>
    /// <returns>Whether the lease was alive until now. Later calls return false.</returns>
    /// <exception cref="StoreException">The store could not be reached. The lease expires after its time to live.</exception>
    public ValueTask<bool> EndAsync(CancellationToken cancellationToken = default) =>
        _keepAlive.EndAsync(() => _source.EndLeaseAsync(Id, EndTimeout, cancellationToken));

    /// <summary>Revokes the lease. If the store cannot be reached, the lease expires after its time to live.</summary>
    public ValueTask DisposeAsync() => _keepAlive.DisposeAfterAsync(EndAsync());

    private async Task TryEndAsync()
    {
        try
        {
            await _source.EndLeaseAsync(Id, EndTimeout, CancellationToken.None).ConfigureAwait(false);
        }
        catch (StoreException)
        {
            // The lease gets no more keep-alives, so it expires after its time to live.
        }
    }
}
