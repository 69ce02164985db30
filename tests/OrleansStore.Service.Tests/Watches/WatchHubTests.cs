using OrleansStore.Buckets.Replicas;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Watches;

namespace OrleansStore.Service.Tests.Watches;

/// <summary>What becomes of watches when something goes wrong that nobody foresaw.</summary>
[Trait("Category", "Unit")]
public sealed class WatchHubTests
{
    private static readonly TimeSpan Guard = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Watch_Ends_AndTheNextOneBegins_AfterAFault(bool isInLook)
    {
        var buckets = new FaultyBuckets();
        using var hub = new WatchHub(buckets);
        using var end = new CancellationTokenSource(Guard);
        for (var round = 0; round < 2; round++)
        {
            await using var watch = hub.WatchAsync(WatchRequest.ForRange(NamespaceId.Default), [FaultyBuckets.Bucket], end.Token).GetAsyncEnumerator(end.Token);
            Assert.True(await watch.MoveNextAsync());
            Assert.Equal(WatchEventKind.Open, watch.Current.Kind);
            buckets.Fail(isInLook);
            Assert.True(await watch.MoveNextAsync());
            Assert.Equal(WatchEventKind.Unavailable, watch.Current.Kind);
            Assert.IsType<InvalidOperationException>(await buckets.Fault.WaitAsync(Guard));
            buckets.Heal();
        }

        hub.Stop();
    }

    private sealed class FaultyBuckets : IWatchedBuckets
    {
        public static readonly BucketId Bucket = new(0);

        private static readonly Topology Topology = Topology.Create(
            new TopologyDraft { Datacenters = [new Datacenter(new DatacenterId(1), "dc1", 1)], ReplicationFactor = 1, BucketCount = 1 });
        private TaskCompletionSource<Exception> _fault = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private TaskCompletionSource _waiting = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private volatile bool _failsLooks;
        private volatile bool _failsReads;

        public Task<Exception> Fault => _fault.Task;

        public StoreId StoreId => new(1);

        public MonotonicTime Now => new(Time.GetTimestamp() * TimeSpan.TicksPerSecond / Time.TimestampFrequency);

        public WallTime Wall => WallTime.Zero;

        public TimeProvider Time => TimeProvider.System;

        public int MaxWatches => 1;

        public long MaxEventBytes => 1 << 20;

        public void Fail(bool inLooks)
        {
            (_failsLooks, _failsReads) = (inLooks, !inLooks);
            _waiting.TrySetResult();
        }

        public void Heal()
        {
            (_failsLooks, _failsReads) = (false, false);
            _fault = new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiting = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        public bool IsDeleted(BucketId bucket) => false;

        public bool IsNear(BucketId bucket) => true;

        public void Run(Func<Task> work) => Task.Run(async () =>
        {
            try
            {
                await work();
            }
            catch (InvalidOperationException reason)
            {
                _fault.TrySetResult(reason);
            }
        });

        public void Wake(BucketId bucket)
        {
            // Nobody sleeps.
        }

        public ValueTask<LogEnds> FindEndsAsync() => _failsLooks
            ? throw new InvalidOperationException("A bug in a look.")
            : new(new LogEnds(Now, PlacementMap.Create(Topology), new DatacenterId(1), new PositionReport(isJoining: false,
                [new ReplicaPosition(Bucket, Votes: true, new LogIndex(1), new LogIndex(1))]), new Dictionary<DatacenterId, PositionAnswer>()));

        public ValueTask<ScanPage?> ReadPageAsync(BucketId bucket, PageRequest request, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public async ValueTask<HistoryAnswer> ReadAsync(BucketId bucket, HistoryRequest request, CancellationToken cancellationToken)
        {
            if (request.Waits)
            {
                await _waiting.Task.WaitAsync(cancellationToken);
            }

            return _failsReads ? throw new InvalidOperationException("A bug in a read.")
                : new HistoryAnswer(HistoryAnswerStatus.Read, [], new Revision(1), new Revision(1), new LogIndex(1));
        }
    }
}
