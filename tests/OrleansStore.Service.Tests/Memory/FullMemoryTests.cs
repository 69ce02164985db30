using OrleansStore.Buckets.Commands;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Tests.Replicas;
using OrleansStore.Service.Tests.Routing;
using OrleansStore.Storage;

namespace OrleansStore.Service.Tests.Memory;

/// <summary>A datacenter that has less memory than the others.</summary>
[Trait("Category", "Unit")]
public sealed class FullMemoryTests
{
    private static readonly Operation Put = Operation.Put(StoreKey.FromText("a"), new byte[10], string.Empty);

    private readonly VirtualTime _time = new();

    [Fact]
    public void Follower_TakesNothingThatMakesItLarger_UntilItHasMemoryAgain() => _time.Run(async () =>
    {
        var lone = await LoneSilo.StartAsync(_time);
        var last = (await lone.FollowAsync())[^1].Index;
        lone.Memory = new MemoryReading(MemoryState.Critical, IsCollecting: false, new MemoryUsage(90, 100));
        await Task.Delay(TimeSpan.FromMilliseconds(200), _time);

        lone.Append(Entry(last.Next, Operation.Delete(StoreKey.FromText("a"))));
        await lone.UntilAsync(() => lone.Silo.StatusOf(LoneSilo.Bucket)?.Applied == last.Next);
        lone.Append(Entry(last.Next.Next, Put));
        await Task.Delay(TimeSpan.FromMilliseconds(100), _time);
        Assert.Equal(last.Next, lone.Silo.StatusOf(LoneSilo.Bucket)?.LastIndex);

        lone.Memory = MemoryReading.Unlimited;
        await Task.Delay(TimeSpan.FromMilliseconds(200), _time);
        lone.Append(Entry(last.Next.Next, Put));
        await lone.UntilAsync(() => lone.Silo.StatusOf(LoneSilo.Bucket)?.Applied == last.Next.Next);
    });

    [Fact]
    public void LargeBuckets_AreReadOneAfterTheOther_AlsoBehindSmallOnes() => _time.Run(async () =>
    {
        const int small = 4;
        var gate = new HeldGate();
        var config = GroupConfig.Create([ReplicaId.Create(1, 1)]);
        var snapshots = new SlowSnapshots(_time, TimeSpan.Zero)
        {
            Find = bucket =>
                new SnapshotDescriptor(bucket, new Revision(1), new SnapshotMetadata(new LogIndex(1), new Term(1), config), bucket.Number < small ? 1 : 60),
        };
        var lone = await LoneSilo.StartAsync(_time, storage => new ScriptedStorage(storage) { Snapshots = snapshots }, gate);

        // A sixteenth of it is for buckets that are being read.
        lone.Memory = new MemoryReading(MemoryState.Ample, IsCollecting: false, new MemoryUsage(0, 1600));
        await Task.Delay(TimeSpan.FromMilliseconds(200), _time);
        for (var number = 0U; number < 2 * small; number++)
        {
            lone.Silo.WakeLater(new BucketId(number));
        }

        await Task.Delay(TimeSpan.FromSeconds(2), _time);
        Assert.InRange(gate.Waiting.Count(static bucket => bucket.Number < small), 1, small);
        for (var released = 0; released < 2 * small; released++)
        {
            Assert.InRange(gate.Waiting.Count(static bucket => bucket.Number >= small), 0, 1);
            gate.Release();
            await Task.Delay(TimeSpan.FromMilliseconds(20), _time);
        }

        Assert.Empty(gate.Waiting);
        Assert.Equal(2 * small, gate.Entered);
    });

    /// <summary>Lets buckets into memory one by one, when it is told to.</summary>
    private sealed class HeldGate : IActivationGate
    {
        private readonly OpenGate _open = new();
        private readonly Queue<(BucketId Bucket, TaskCompletionSource Leave)> _waiting = new();

        public IEnumerable<BucketId> Waiting => _waiting.Select(static each => each.Bucket);

        public int Entered { get; private set; }

        public bool IsShared => false;

        public bool IsHere(BucketId bucket) => true;

        public async ValueTask<IBucketActivation?> EnterAsync(BucketId bucket)
        {
            var leave = new TaskCompletionSource();
            _waiting.Enqueue((bucket, leave));
            await leave.Task;
            Entered++;
            return await _open.EnterAsync(bucket);
        }

        public ValueTask<bool> WakeAsync(BucketId bucket) => new(true);

        public void Release() => _waiting.Dequeue().Leave.SetResult();
    }

    private static Entry Entry(LogIndex index, Operation operation) =>
        new(LoneSilo.Term, index, EntryType.Normal, CommandCodec.Encode(new TransactionCommand(new WallTime(1), default, Transaction.Of(operation))));
}
