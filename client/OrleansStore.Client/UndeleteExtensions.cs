using System.Runtime.CompilerServices;
using System.Text;
using OrleansStore.Client.Deletions;
using static OrleansStore.Client.Arguments;

namespace OrleansStore.Client;

/// <summary>Restores deleted records, as long as the history of their buckets has them.</summary>
public static class UndeleteExtensions
{
    /// <summary>Restores the records under a prefix that have been deleted since a time, each as it was when it was deleted.</summary>
    /// <remarks>
    /// A record gets back its expiry, lease and flags, and a permanent record stays permanent. A record is not restored if it has expired, if its lease has
    /// ended, if another record has its key, or if it belongs to a queue. A call that was interrupted can be repeated.
    /// </remarks>
    /// <param name="store">The store.</param>
    /// <param name="prefix">The key prefix; empty for all keys.</param>
    /// <param name="since">The time of the earliest deletion.</param>
    /// <param name="options">Whether the records are only counted, and the deadline of each request; null for the defaults.</param>
    /// <param name="cancellationToken">Stops the call. Records that were restored stay.</param>
    /// <exception cref="StoreException">
    /// The store did not serve in time, or refused a request. <see cref="ErrorCode.Compacted"/> means that some buckets no longer have their history back to
    /// <paramref name="since"/>. All records that the history still has were restored; see <see cref="UndeleteOptions.AllowsGaps"/>.
    /// </exception>
    public static async ValueTask<UndeleteOutcome> UndeletePrefixAsync(
        this IStore store, ReadOnlyMemory<byte> prefix, DateTimeOffset since, UndeleteOptions? options = null, CancellationToken cancellationToken = default) =>
        await new UndeleteRun(NotNull(store), options ?? new UndeleteOptions()).RunAsync(prefix, since, cancellationToken).ConfigureAwait(false);

    /// <summary>Restores the records whose keys begin with the UTF-8 bytes of a text.</summary>
    /// <inheritdoc cref="UndeletePrefixAsync(IStore, ReadOnlyMemory{byte}, DateTimeOffset, UndeleteOptions?, CancellationToken)"/>
    public static ValueTask<UndeleteOutcome> UndeletePrefixAsync(
        this IStore store, string prefix, DateTimeOffset since, UndeleteOptions? options = null, CancellationToken cancellationToken = default) =>
        store.UndeletePrefixAsync(Encoding.UTF8.GetBytes(NotNull(prefix)), since, options, cancellationToken);

    /// <inheritdoc cref="UndeletePrefixAsync(IStore, string, DateTimeOffset, UndeleteOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<UndeleteOutcome> UndeletePrefixAsync(this IStore store, string prefix, DateTimeOffset since, CancellationToken cancellationToken) =>
        store.UndeletePrefixAsync(prefix, since, options: null, cancellationToken);
}
