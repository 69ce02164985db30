using System.Collections.Concurrent;
using OrleansStore.Files.Keeping.Health;
using OrleansStore.Files.Keeping.Keepers;
using OrleansStore.Files.Keeping.Plans;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Work;

namespace OrleansStore.Files.Keeping.Hosting;

/// <summary>Runs a keeper for each bucket with blocks that this process leads. Safe for concurrent use.</summary>
internal sealed class KeeperHost(KeyspaceRouter router, KeeperContext context, WorkRecord results)
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<BucketId, Post> _posts = [];

    // Every change of a record looks here, so it needs no lock.
    private readonly ConcurrentDictionary<BucketId, BucketKeeper> _keepers = new();

    /// <summary>The actors that run the keepers; null if they run as tasks.</summary>
    public IKeeperActors? Actors { get; set; }

    /// <summary>The number of running keepers.</summary>
    public int Count => _keepers.Count;

    /// <summary>Passes a change of a bucket to its keeper. It does not block.</summary>
    public void OnChanged(BucketId bucket, RecordChange change) => _keepers.GetValueOrDefault(bucket)?.OnChanged(change);

    /// <summary>Starts and stops keepers, so that exactly the given buckets have one for their term and keys. Its calls must not overlap.</summary>
    public void Follow(List<(BucketId Bucket, Term Term, byte Splits)> led)
    {
        List<Post> ended;
        List<(BucketId Bucket, Post Post)> vacant = [];
        lock (_gate)
        {
            var wanted = led.ToHashSet();
            ended = [.. _posts.Values.Where(post => !wanted.Contains((post.Bucket, post.Term, post.Splits)))];
            foreach (var post in ended.Where(static post => !post.IsTaken))
            {
                _posts.Remove(post.Bucket);
            }

            foreach (var (bucket, term, splits) in led)
            {
                _posts.TryAdd(bucket, new Post(bucket, term, splits));
                if (_posts[bucket] is { IsTaken: false, Start.IsCompleted: true } post)
                {
                    vacant.Add((bucket, post));
                }
            }
        }

        // A keeper of an earlier term has missed changes. It keeps its post until it has ended, so a bucket never has two in one process.
        ended.ForEach(static post => post.Stop?.Cancel());
        vacant.ForEach(each => each.Post.Start = Actors?.StartAsync(each.Bucket) ?? TryRun(each.Bucket, CancellationToken.None) ?? Task.CompletedTask);
    }

    /// <summary>Runs the keeper of a bucket on the caller's scheduler.</summary>
    /// <returns>A task that ends with the keeper and never fails; null if this process needs no further keeper for the bucket.</returns>
    public Task? TryRun(BucketId bucket, CancellationToken cancellationToken)
    {
        Post? post;
        lock (_gate)
        {
            if (!_posts.TryGetValue(bucket, out post) || post.IsTaken)
            {
                return null;
            }

            (post.Stop, post.Ended) = (new CancellationTokenSource(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        return RunAsync(post, cancellationToken);
    }

    /// <summary>Stops all keepers, and waits until they have ended.</summary>
    public async Task StopAsync()
    {
        Follow([]);
        List<Task> running;
        lock (_gate)
        {
            running = [.. _posts.Values.Select(static post => post.Ended?.Task).OfType<Task>()];
        }

        foreach (var keeper in running)
        {
            await keeper;
        }
    }

    /// <summary>Counts the blocks of the keepers that have read their bucket.</summary>
    public SiloCensus CountBlocks()
    {
        var counts = _keepers.Values.OrderBy(static keeper => keeper.Bucket).Select(static keeper => (keeper.Bucket, Groups: keeper.CountBlocks()))
            .Where(static count => count.Groups is not null).ToList();
        return new SiloCensus([.. counts.Select(static count => count.Bucket)], [.. BlockGroup.Merge(counts.SelectMany(static count => count.Groups!))]);
    }

    private async Task RunAsync(Post post, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(post.Stop!.Token, cancellationToken);
        if (!await results.TryRunAsync(KeepAsync, either.Token) && !either.IsCancellationRequested)
        {
            context.Metrics.CountFailure();
        }

        _keepers.TryRemove(post.Bucket, out _);
        lock (_gate)
        {
            _posts.Remove(post.Bucket);
        }

        post.Ended!.SetResult();

        async Task KeepAsync()
        {
            var records = await router.OpenRecordsAsync(post.Bucket.Keyspace, context.Options.RequestTimeout, either.Token);
            var range = records.Router.Map.RangeOf(post.Bucket) with { Splits = post.Splits };
            await (_keepers[post.Bucket] = new BucketKeeper(post.Bucket, range, records, context)).RunAsync(either.Token);
        }
    }

    /// <summary>The need for a keeper of one bucket in one term, until it splits. At most one keeper takes it.</summary>
    private sealed class Post(BucketId bucket, Term term, byte splits)
    {
        public BucketId Bucket => bucket;

        public Term Term => term;

        public byte Splits => splits;

        /// <summary>The latest attempt to start the keeper.</summary>
        public Task Start { get; set; } = Task.CompletedTask;

        /// <summary>Ends the keeper. It has no timer, and may be cancelled after the keeper has ended, so it is never disposed of.</summary>
        public CancellationTokenSource? Stop { get; set; }

        public TaskCompletionSource? Ended { get; set; }

        public bool IsTaken => Stop is not null;
    }
}
