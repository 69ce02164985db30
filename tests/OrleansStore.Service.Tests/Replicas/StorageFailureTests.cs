using OrleansStore.Consensus;
using OrleansStore.Service.Tests.Routing;
using OrleansStore.Storage;

namespace OrleansStore.Service.Tests.Replicas;

/// <summary>What a silo does when its storage takes nothing any more.</summary>
[Trait("Category", "Unit")]
public sealed class StorageFailureTests
{
    private readonly VirtualTime _time = new();

    // The failure clears what waits for room, in the middle of trying it again. What was thrown there ended the process, or the ticks of all buckets.
    [Fact]
    public void Bucket_Stops_AndTicksGoOn_WhenStorageFailsWhileWritesWaitForRoom() => _time.Run(async () =>
    {
        ScriptedStorage storage = null!;
        var lone = await LoneSilo.StartAsync(_time, inner => storage = new ScriptedStorage(inner));
        var entries = await lone.FollowAsync();
        storage.Answer = AppendStatus.Throttled;
        lone.Append(new Entry(LoneSilo.Term, entries[^1].Index.Next, EntryType.Normal, default));
        await lone.UntilAsync(() => storage.Answered > 1);

        storage.Answer = AppendStatus.Failed;
        await lone.UntilAsync(() => lone.Silo.FailureOf(LoneSilo.Bucket) is not null);
        Assert.Equal(ErrorCode.StorageFailed, Assert.IsType<StoreException>(lone.Silo.FailureOf(LoneSilo.Bucket)).Code);

        // Only a tick wakes a bucket for what is due.
        storage.Answer = null;
        var other = new BucketId(1);
        lone.Silo.WakeLater(other);
        await Task.Delay(TimeSpan.FromSeconds(2), _time);
        Assert.True(lone.Silo.IsActive(other));
    });
}
