using System.Collections.Immutable;
using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Watches;

/// <summary>Fetches the previous records that a replica in another process left out because the revision did not fit into one message.</summary>
internal sealed class PreviousRecords(IWatchedBuckets buckets)
{
    private const int ParallelReads = 16;

    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Reads each incomplete change again by its key. A change stays incomplete if the replica does not have its previous record either.</summary>
    /// <returns>The completed event, or the end of the watch if the replica cannot be read.</returns>
    public async ValueTask<WatchEvent> CompleteAsync(WatchEvent change, CancellationToken cancellationToken)
    {
        if (change.Changes?.ToWhole() is not { } whole || !whole.Changes.Any(static each => each.LacksPrevious))
        {
            return change;
        }

        var completed = whole.Changes.ToArray();
        var places = Enumerable.Range(0, completed.Length).ToLookup(place => completed[place].Key);
        foreach (var keys in places.Where(key => key.Any(place => completed[place].LacksPrevious)).Chunk(ParallelReads))
        {
            var answers = await Task.WhenAll(Array.ConvertAll(keys, key => ReadAsync(change.Bucket, key.Key, whole.Revision, cancellationToken)));
            foreach (var (key, answer) in keys.Zip(answers))
            {
                if (answer.Status == HistoryAnswerStatus.Unavailable || answer.Through < whole.Revision)
                {
                    // No token: the caller resumes before this revision.
                    return new WatchEvent(WatchEventKind.Unavailable) { Bucket = change.Bucket, Detail = "The previous records cannot be read now." };
                }

                ImmutableArray<RecordChange> reread = answer.Changes is [var first, ..] && first.Revision == whole.Revision ? first.Changes : [];
                foreach (var (place, each) in key.Zip(reread))
                {
                    completed[place] = each;
                }
            }
        }

        return change with { Changes = whole with { Changes = [.. completed] } };
    }

    private Task<HistoryAnswer> ReadAsync(BucketId bucket, StoreKey key, Revision revision, CancellationToken cancellationToken) =>
        buckets.ReadAsync(bucket, new HistoryRequest(KeyRange.Of(key), revision, Waits: false, buckets.Now + ReadTimeout), cancellationToken).AsTask();
}
