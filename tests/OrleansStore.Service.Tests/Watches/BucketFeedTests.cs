using System.Text;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Watches;

namespace OrleansStore.Service.Tests.Watches;

[Trait("Category", "Unit")]
public sealed class BucketFeedTests
{
    [Fact]
    public void Write_WakesExactlyTheWatchesThatItConcerns_Among5000()
    {
        var (random, feed) = (new Random(31), new BucketFeed(new BucketId(0)));
        var watches = Enumerable.Range(0, 5000).Select(_ => Attach(feed, NextRange(random))).ToList();
        var woken = 0;

        for (var revision = new Revision(1); revision.Value <= 100; revision = revision.Next)
        {
            StoreKey[] keys = [new(NextNamespace(random), NextBytes(random, 5)), new(NextNamespace(random), NextBytes(random, 5))];
            var changes = new RevisionChanges(revision, WallTime.Zero, [.. keys.Select(key => new RecordChange(RecordChangeKind.Delete, key, revision, null))]);
            feed.Take(new HistoryAnswer(HistoryAnswerStatus.Read, [changes], revision, new Revision(1), new LogIndex(revision.Value)), WallTime.Zero);

            foreach (var watch in watches)
            {
                var isWoken = watch.TryTake(out _);
                Assert.Equal(keys.Any(watch.Range.Contains), isWoken);
                woken += isWoken ? 1 : 0;
                while (isWoken && feed.TryRead(watch.Cursors[0], out var found) && found is not null)
                {
                    Assert.Equal(revision, found.Revision);
                }
            }

            // Some watches leave and others come, as blocking queries do.
            for (var i = 0; i < 50; i++)
            {
                var place = random.Next(watches.Count);
                feed.Detach(watches[place].Cursors[0]);
                watches[place] = Attach(feed, NextRange(random));
            }
        }

        Assert.InRange(woken, 1000, 100_000);
    }

    private static Watch Attach(BucketFeed feed, KeyRange range)
    {
        var watch = new Watch(range, new StoreId(1), [new FeedStart(feed)], static child => new BucketFeed(child));
        feed.Attach(watch.Cursors[0]);
        return watch;
    }

    private static KeyRange NextRange(Random random) => random.Next(3) switch
    {
        0 => KeyRange.Of(new StoreKey(NextNamespace(random), NextBytes(random, 5))),
        1 => KeyRange.Of(NextNamespace(random), NextBytes(random, 5)),
        _ => new KeyRange(NextNamespace(random), NextBytes(random, 3), NextBytes(random, 3)),
    };

    private static NamespaceId NextNamespace(Random random) => new((uint)(2 * random.Next(2)));

    private static byte[] NextBytes(Random random, int most) => Encoding.ASCII.GetBytes(random.GetItems<char>("abcd", 1 + random.Next(most)));
}
