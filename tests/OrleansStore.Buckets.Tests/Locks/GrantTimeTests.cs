using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Tests.Locks;

[Trait("Category", "Property")]
public sealed class GrantTimeTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void EveryEntry_HasTheTimeAtWhichItGotTheLock_OrBeganToWait(int seed)
    {
        var (random, name, state) = (new Random(seed), Make.Key("job"), BucketState.Create(BucketLimits.Default));
        state.Apply(new RaiseFeatureLevelCommand(Make.At(0), FeatureLevels.GrantTimes));
        List<(StoreKey Key, bool Holds, WallTime Since)> queue = [];
        for (var now = 1; now <= 400; now++)
        {
            if (random.Next(10) >= queue.Count)
            {
                var join = Operation.Lock(new LockToken(name, Revision.None, (ulong)now), TimeSpan.FromHours(1), random.Next(5) == 0 ? 1 : 3, waits: true);
                queue.Add((new LockToken(name, state.Write(now, Transaction.Of(join)).Revision, (ulong)now).Key, false, Make.At(now)));
            }
            else
            {
                var index = random.Next(queue.Count);
                var count = Math.Min(random.Next(1, 3), queue.Count - index);
                state.Write(now, new Transaction([], [.. queue.GetRange(index, count).Select(static each => Operation.Delete(each.Key))]));
                queue.RemoveRange(index, count);
            }

            // A record that changed without a revision would differ from its history.
            foreach (var (key, _, _) in queue.Where(each => !each.Holds && state.HoldsLock(each.Key)))
            {
                Assert.True(state.Records.TryGet(key, out var holder) && holder.ModifyRevision == state.Revision);
            }

            queue = queue.ConvertAll(each => !each.Holds && state.HoldsLock(each.Key) ? (each.Key, true, Make.At(now)) : each);
            Assert.Equal(queue.Count, state.LockCount);
            Assert.All(queue, each => Assert.True(state.Records.TryGet(each.Key, out var entry) && LockState.Of(entry.ToRecord()).Since == each.Since));
        }
    }
}
