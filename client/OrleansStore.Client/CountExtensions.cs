using OrleansStore.Client.Pipeline;
using static OrleansStore.Client.Arguments;

namespace OrleansStore.Client;

/// <summary>Counts records without reading them.</summary>
public static class CountExtensions
{
    /// <summary>Counts the records that a scan with the same options would return. The cost does not depend on their number.</summary>
    /// <remarks>Like a scan, a count over several buckets is not a snapshot.</remarks>
    /// <param name="store">The store.</param>
    /// <param name="options">The range, the moment, the consistency level and the timeout.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ArgumentException">The options ask for deleted or uncommitted records.</exception>
    /// <exception cref="StoreException">The count was not served before the deadline, or was refused.</exception>
    public static ValueTask<RecordCount> CountAsync(this IStore store, ScanOptions options, CancellationToken cancellationToken = default) =>
        (NotNull(store) is IForwardingStore own ? own.Transport : new CustomStoreTransport(store))
        .ExecuteAsync(new Request.Count(NotNull(options)), cancellationToken);

    /// <summary>Counts the records whose keys begin with the UTF-8 bytes of a text.</summary>
    /// <inheritdoc cref="CountAsync(IStore, ScanOptions, CancellationToken)"/>
    public static ValueTask<RecordCount> CountAsync(this IStore store, string prefix, CancellationToken cancellationToken = default) =>
        store.CountAsync(ScanOptions.OfPrefix(NotNull(prefix)), cancellationToken);
}
