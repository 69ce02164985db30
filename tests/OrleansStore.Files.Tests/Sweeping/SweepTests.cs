using OrleansStore.Files.Blocks;
using OrleansStore.Files.Disks;
using OrleansStore.Storage.Testing;
using static OrleansStore.Files.Tests.Sweeping.UpkeepBench;

namespace OrleansStore.Files.Tests.Sweeping;

[Trait("Category", "Simulation"), Trait("Category", "Virtual")]
public sealed class SweepTests : IDisposable
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly UpkeepBench _bench = new();

    public void Dispose() => _bench.Dispose();

    [Fact]
    public void UnnamedCopy_LiesAsideAfterItsDeadline_AndGoesADayLater()
    {
        var (named, garbage) = (_bench.StoreNamed(), _bench.Store());
        _bench.World.RunFor(Lifetime);
        var young = _bench.Store();

        _bench.Restart();
        Assert.Equal(("present", "aside", "present"), (_bench.PlaceOf(named), _bench.PlaceOf(garbage), _bench.PlaceOf(young)));
        Assert.True(_bench.Report is { IsSwept: true, IsEmpty: false, SweptCopies: 2 });

        _bench.World.RunFor(Day / 2);
        _bench.Restart();
        Assert.Equal(("aside", "aside"), (_bench.PlaceOf(garbage), _bench.PlaceOf(young)));

        _bench.World.RunFor(Day);
        Assert.Equal(("present", "gone", "gone"), (_bench.PlaceOf(named), _bench.PlaceOf(garbage), _bench.PlaceOf(young)));
        Assert.Empty(_bench.Warnings);
    }

    [Fact]
    public void Copy_Stays_WhenItIsNamedAfterTheFirstListButBeforeTheTimeIsCommitted()
    {
        var copy = _bench.Store();
        _bench.World.RunFor(Lifetime);
        _bench.Catalog.BeforeTime = () => Assert.True(_bench.TryName(copy));

        _bench.Restart();

        Assert.Equal((1, "present"), (_bench.Catalog.TimeRequests, _bench.PlaceOf(copy)));
    }

    [Theory]
    [InlineData(-1, "present", true)]
    [InlineData(1, "aside", false)]
    public void Deadline_IsJudgedByTheClockOfTheBucket(int hoursAhead, string place, bool canBeNamed)
    {
        var copy = _bench.Store();
        _bench.Catalog.Lead = TimeSpan.FromHours(hoursAhead);
        _bench.World.RunFor(hoursAhead < 0 ? 2 * Lifetime : TimeSpan.Zero);

        _bench.Restart();

        Assert.Equal((place, canBeNamed), (_bench.PlaceOf(copy), _bench.TryName(copy)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Shard_LosesNothing_WhenTheTimeOrAPageOfEitherListFails(int failingList)
    {
        CopyName[] copies = [_bench.StoreNamed(shard: 1), _bench.Store(shard: 1), _bench.StoreNamed(shard: 1)];
        var other = _bench.Store(shard: 2);
        _bench.World.RunFor(Lifetime);
        var lists = 0;
        _bench.Catalog.BeforeTime = failingList == 0 ? FakeCatalog.Fail : null;
        _bench.Catalog.BeforeRecord = key =>
        {
            if (key == FakeCatalog.KeyOf(copies[2].Home, copies[2].Id) && failingList > 0 && ++lists % failingList == 0)
            {
                FakeCatalog.Fail();
            }
        };

        _bench.Restart();
        _bench.World.RunFor(2 * Minute);
        Assert.All(copies, copy => Assert.Equal("present", _bench.PlaceOf(copy)));
        Assert.Equal((false, failingList == 0 ? "present" : "aside"), (_bench.Report.IsSwept, _bench.PlaceOf(other)));
        Assert.Contains("No majority", Assert.Single(_bench.Warnings), StringComparison.Ordinal);

        (_bench.Catalog.BeforeTime, _bench.Catalog.BeforeRecord) = (null, null);
        _bench.World.RunFor(TimeSpan.FromSeconds(20));
        Assert.Equal((true, "aside"), (_bench.Report.IsSwept, _bench.PlaceOf(copies[1])));
    }

    [Fact]
    public void Keyspace_LosesItsFolder_OnlyWhenTheTopologyShowsItAsDeleted()
    {
        _bench.Catalog.Serving.Add(new KeyspaceId(1));
        var (deleted, unknown) = (_bench.StoreNamed(keyspace: 1), _bench.Store(keyspace: 2));
        _bench.World.RunFor(Lifetime);
        _bench.Restart();
        _bench.World.RunFor(Day / 12);
        Assert.Equal(("present", "present", true), (_bench.PlaceOf(deleted), _bench.PlaceOf(unknown), _bench.Report.IsSwept));

        _bench.Catalog.Serving.RemoveAt(1);
        _bench.Catalog.Deleted.Add(new KeyspaceId(1));
        _bench.World.RunFor(Minute);

        Assert.Equal(("gone", "present"), (_bench.PlaceOf(deleted), _bench.PlaceOf(unknown)));
        _bench.Run(async () => Assert.Equal(new KeyspaceId(2), Assert.Single(await _bench.Disk.ListKeyspacesAsync(CancellationToken.None))));
    }

    [Fact]
    public void MissingCopies_AreMarked_AlsoWhenTheirFoldersAreGone()
    {
        _bench.Catalog.Serving.Add(new KeyspaceId(1));
        var kept = _bench.StoreNamed(shard: 7);
        CopyName[] lost = [_bench.StoreNamed(shard: 0), _bench.StoreNamed(shard: 7), _bench.StoreNamed(shard: 0xff), _bench.StoreNamed(keyspace: 1)];
        foreach (var path in (string[])["blocks/0/00", Layout.PathOf(lost[1]), "blocks/0/ff", "blocks/1"])
        {
            _bench.Run(() => _bench.Files.DeleteAsync(path).AsTask());
        }

        _bench.Restart();

        Assert.Equal(lost.Select(static copy => copy.Id), _bench.Catalog.Marked);
        Assert.Equal(("present", 4), (_bench.PlaceOf(kept), _bench.Warnings.Count));
    }

    [Fact]
    public void Copy_IsNotMarked_WhenTheListingOfTheDiskMissedIt()
    {
        var (first, late) = (_bench.StoreNamed(), _bench.StoreNamed());
        var bytes = _bench.Files.Content(Layout.PathOf(late));
        _bench.Run(() => _bench.Files.DeleteAsync(Layout.PathOf(late)).AsTask());
        _bench.Catalog.BeforeRecord = _ => _bench.Files.Put(Layout.PathOf(late), bytes);

        _bench.Restart();

        Assert.Equal((true, "present"), (_bench.Report.IsSwept, _bench.PlaceOf(first)));
        Assert.Empty(_bench.Catalog.Marked);
    }

    [Fact]
    public void CopyThatLiesAside_ComesBack_WhenItsRecordIsRestored()
    {
        var copy = _bench.StoreNamed();
        _bench.World.RunFor(Lifetime);
        _bench.Catalog.Remove(copy.Home, copy.Id);
        _bench.Restart();
        Assert.Equal("aside", _bench.PlaceOf(copy));

        _bench.Catalog.Restore(copy.Home, _bench.RecordOf(copy));
        _bench.Restart();

        Assert.Equal("present", _bench.PlaceOf(copy));
        Assert.Empty(_bench.Catalog.Marked);
    }

    [Fact]
    public void CopiesThatLieAside_GoEarly_WhenSpaceRunsShort()
    {
        var copy = _bench.Store();
        _bench.World.RunFor(Lifetime);
        _bench.Restart();

        _bench.Files.CapacityBytes = 4 << 20;
        _bench.Run(() => _bench.Disk.MeasureAsync(CancellationToken.None).AsTask());
        _bench.World.RunFor(Minute);

        Assert.Equal("gone", _bench.PlaceOf(copy));
    }

    // HDFS-17658: a node counted as decommissioned while it had a replica that was still being written.
    [Fact]
    public void DrainingDisk_IsNotEmpty_WhileACopyIsBeingWrittenOrCouldStillBeNamed()
    {
        var aside = _bench.Store();
        _bench.World.RunFor(Lifetime);
        _bench.Restart();
        var unnamed = _bench.Store();
        var writer = _bench.Disk.BeginCopy(unnamed with { Id = default }, new BlockShape(default, 1));

        _bench.Disk.State.IsDraining = true;
        _bench.World.RunFor(Lifetime - Minute);
        Assert.Equal(("gone", "present"), (_bench.PlaceOf(aside), _bench.PlaceOf(unnamed)));
        Assert.Throws<StoreException>(() => _bench.Store());

        _bench.World.RunFor(2 * Minute);
        Assert.Equal(("gone", false), (_bench.PlaceOf(unnamed), _bench.Report.IsEmpty));

        _bench.Run(() => writer.DisposeAsync().AsTask());
        _bench.World.RunFor(Minute);
        Assert.True(_bench.Report is { IsEmpty: true, AcceptsCopies: false });
    }

    [Fact]
    public void Upkeep_ReadsNoRecordsAndWritesNothing_UntilTheStoreHasBlocks()
    {
        _bench.StoreHasBlocks = false;
        _bench.Restart();
        var changes = _bench.Files.OperationCount;
        _bench.World.RunFor(2 * Day);
        Assert.Equal((0, changes), (_bench.Catalog.Lists, _bench.Files.OperationCount));
        Assert.True(_bench.Report is { IsSwept: true, IsEmpty: true });

        // The disk may have been put back to a time before its first copy.
        _bench.StoreHasBlocks = true;
        _bench.World.RunFor(10 * Minute);
        Assert.Equal(1, _bench.Catalog.Lists);
    }

    [Fact]
    public void Sweep_SendsNoCommand_WhenAllCopiesAreNamed()
    {
        _bench.StoreNamed();
        _bench.World.RunFor(Lifetime);

        _bench.Restart();

        Assert.Equal((true, 0), (_bench.Report.IsSwept, _bench.Catalog.TimeRequests));
    }

    [Fact]
    public void Plaintext_IsNotReportedAsGone_WhileAJustDeletedKeyspaceHasIt()
    {
        var copy = _bench.StoreNamed(keyspace: 1);
        var tally = _bench.Disk.State.Plaintext = new PlaintextTally(isNew: false);
        _bench.Catalog.AfterDeletionCheck = () => _bench.Catalog.Deleted.Add(copy.Home.Keyspace);

        _bench.Start();
        _bench.World.RunUntil(() => tally.Count is not null, Day);

        Assert.True(tally.Count is { Copies: 0 });
        Assert.Equal("gone", _bench.PlaceOf(copy));
    }

    [Fact]
    public void Sweep_GoesOnWithOtherShards_WhenAFileCannotBeRenamed()
    {
        var (stuck, other) = (_bench.Store(shard: 1), _bench.Store(shard: 2));
        _bench.World.RunFor(Lifetime);
        _bench.Files.Fails = operation => operation.Kind == DiskOperationKind.Rename && operation.Path == Layout.PathOf(stuck);

        _bench.Restart();

        Assert.Equal(("present", "aside", false), (_bench.PlaceOf(stuck), _bench.PlaceOf(other), _bench.Report.IsEmpty));
    }
}
