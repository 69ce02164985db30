using System.Collections.Immutable;

namespace OrleansStore.Service.Engine;

/// <summary>The engine port that streams the changes of buckets from the history of nearby replicas. Safe for concurrent use.</summary>
public interface IChangeSource
{
    /// <summary>Watches keys, with the guarantees of <c>IStoreService.WatchAsync</c>.</summary>
    /// <param name="request">The keys to watch, and the options.</param>
    /// <param name="buckets">The buckets that the keys are in, in order. The watch finds the children of later splits by itself.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, ImmutableArray<BucketId> buckets, CancellationToken cancellationToken);
}
