using OrleansStore.Service.Engine;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Replicas.Effects;

/// <summary>Runs a keeper for each bucket that this process leads and that has tasks of indexes. Safe for concurrent use.</summary>
/// <remarks>Such a bucket does not sleep, and reports itself in every turn. Its keeper ends when the reports do, whatever the reason.</remarks>
internal sealed class IndexKeeperPosts(WorkGroup work)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<BucketId, Post> _posts = [];

    /// <summary>The router; null until it has started.</summary>
    public IErrandCarrier? Carrier { get; set; }

    /// <summary>Notes that a bucket needs a keeper. A new number ends the keeper's pause.</summary>
    public void Report(BucketId bucket, ulong number)
    {
        Post? post;
        bool isNew, hasChanged;
        lock (_gate)
        {
            isNew = !_posts.TryGetValue(bucket, out post);
            post ??= _posts[bucket] = new Post(new Signal(work.Time));
            (hasChanged, post.Number, post.ReportedAt) = (post.Number != number, number, work.Time.GetTimestamp());
        }

        if (isNew)
        {
            Start(bucket, post);
        }
        else if (hasChanged)
        {
            post.Changed.Set();
        }
    }

    private void Start(BucketId bucket, Post post) => work.Run("index-keeper", async () =>
    {
        try
        {
            using var keeper = Carrier?.CreateIndexKeeper(bucket);
            for (var hasEnded = keeper is null; !hasEnded && !work.IsStopping;)
            {
                // Every step reads the bucket, which makes it report again if it still needs a keeper.
                var (next, started) = (post.Changed.Next, work.Time.GetTimestamp());
                await post.Changed.WaitAsync(next, await keeper!.StepAsync(work.Stopping), work.Stopping);
                hasEnded = TryEnd(bucket, post, silentSince: started);
            }
        }
        catch (OperationCanceledException) when (work.Stopping.IsCancellationRequested)
        {
            // The next leader continues.
        }
        finally
        {
            TryEnd(bucket, post, silentSince: long.MaxValue);
        }
    });

    private bool TryEnd(BucketId bucket, Post post, long silentSince)
    {
        lock (_gate)
        {
            return post.ReportedAt < silentSince && _posts.GetValueOrDefault(bucket) == post && _posts.Remove(bucket);
        }
    }

    private sealed class Post(Signal changed)
    {
        public Signal Changed => changed;

        public ulong Number { get; set; }

        public long ReportedAt { get; set; }
    }
}
