using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Tests.StateMachine;

public sealed class HistoryLogTests
{
    [Fact, Trait("Category", "Property")]
    public void From_FindsTheSameEventsAsAList_WhileTheHistoryGrowsAndShrinks()
    {
        var (random, log, model) = (new Random(7), new HistoryLog(), new List<ChangeEvent>());
        var mapKey = new byte[PackedRecord.NamespaceBytes + 1];
        PackedRecord.WriteMapKey(mapKey, NamespaceId.Default, [1]);
        for (var revision = 1UL; revision <= 3000; revision++)
        {
            for (var count = 1 + random.Next(revision % 50 == 0 ? 400 : 4); count > 0; count--)
            {
                model.Add(new ChangeEvent(ChangeKind.Delete, PackedRecord.PackTombstone(mapKey, new Revision(revision)), WallTime.Zero));
                log.Append(model[^1]);
            }

            if (random.Next(20) == 0)
            {
                // After a view, a drop replaces the first chunk instead of changing it.
                _ = random.Next(2) == 0 ? log.View() : default;
                log.Trim(random.Next(3) * random.Next(500), long.MaxValue);
                model.RemoveAll(change => change.Revision <= log.Compacted);
            }

            var from = new Revision(revision - (ulong)random.Next((int)Math.Min(revision, 150)));
            Assert.True(model.Where(change => change.Revision >= from).SequenceEqual(log.From(from)), $"from {from} at {revision}");
        }
    }
}
