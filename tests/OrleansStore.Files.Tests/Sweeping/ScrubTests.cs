using OrleansStore.Files.Disks;
using OrleansStore.Files.Sweeping;
using OrleansStore.Storage.Testing;
using static OrleansStore.Files.Tests.Sweeping.UpkeepBench;

namespace OrleansStore.Files.Tests.Sweeping;

[Trait("Category", "Simulation"), Trait("Category", "Virtual")]
public sealed class ScrubTests : IDisposable
{
    private const int Frame = 64 << 10;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly UpkeepBench _bench = new();

    public ScrubTests() => _bench.Options = _bench.Options with { ScrubInterval = 10 * Hour, ScrubBytesPerSecond = Frame, ScrubSaveInterval = Second };

    public void Dispose() => _bench.Dispose();

    [Fact]
    public void Scrub_MarksFlippedShortSwappedAndMissingCopies_AndKeepsThem()
    {
        _bench.Catalog.Serving.Add(new KeyspaceId(3));
        _bench.StoreNamed();
        CopyName[] bad = [_bench.StoreNamed(), _bench.StoreNamed(), _bench.StoreNamed(), _bench.StoreNamed(), _bench.StoreNamed(keyspace: 3)];
        _bench.Restart();
        var (files, paths) = (_bench.Files, bad.Select(Layout.PathOf).ToArray());
        files.FlipBit(paths[0], 300);
        files.Put(paths[1], files.Content(paths[1]).AsSpan(0, 30));
        var swapped = files.Content(paths[2]);
        files.Put(paths[2], files.Content(paths[3]));
        files.Put(paths[3], swapped);
        _bench.Run(() => files.DeleteAsync(paths[4]).AsTask());

        _bench.Upkeep!.RequestScrub();
        Assert.Equal((byte)0, _bench.Report.ScrubPercent);
        _bench.World.RunFor(10 * Second);

        Assert.Equal(bad.Select(static copy => copy.Id), _bench.Catalog.Marked);
        Assert.True(_bench.Report is { ScrubPercent: null, ScrubbedAt: not null });
        Assert.Equal("present", _bench.PlaceOf(bad[0]));
    }

    [Fact]
    public void Scrub_IsDueAfterItsInterval_HoweverOftenTheSiloRestarts()
    {
        var copy = _bench.StoreNamed();
        _bench.Files.FlipBit(Layout.PathOf(copy), 300);
        for (var start = 0; start < 3; start++)
        {
            _bench.Restart();
            _bench.World.RunFor(3 * Hour);
        }

        Assert.Empty(_bench.Catalog.Marked);
        _bench.World.RunFor(1.1 * Hour);
        Assert.Single(_bench.Catalog.Marked);

        var first = _bench.Report.ScrubbedAt!.Value;
        _bench.World.RunFor(11 * Hour);
        Assert.InRange(_bench.Report.ScrubbedAt!.Value - first, 9.9 * Hour, 10.1 * Hour);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Scrub_KeepsItsRateAndItsPlace_OverARestartOrAnOutage(bool restarts)
    {
        var copies = Enumerable.Range(0, 16).Select(shard => _bench.StoreNamed((byte)(shard * 16), length: 2 * Frame)).ToList();
        _bench.Restart();
        List<string> read = [];
        _bench.Files.Latency = operation =>
        {
            read.Add(operation.Path);
            return default;
        };

        _bench.Upkeep!.RequestScrub();
        _bench.World.RunFor(17 * Second);
        Assert.Equal((byte)50, _bench.Report.ScrubPercent);
        read.Clear();
        if (restarts)
        {
            _bench.Restart();
        }
        else
        {
            _bench.Catalog.BeforeRecord = static _ => FakeCatalog.Fail();
            _bench.World.RunFor(10 * Second);
            _bench.Catalog.BeforeRecord = null;
        }

        _bench.World.RunFor(100 * Second);
        Assert.Equal(copies[8..], copies.Where(copy => read.Contains(Layout.PathOf(copy))));
        Assert.NotNull(_bench.Report.ScrubbedAt);
    }

    // HDFS-16180 and Ozone HDDS-9005: the scanner reported data as damaged that was deleted while it ran.
    [Fact]
    public void Scrub_ReportsNothing_WhenACopyIsDroppedMeanwhile()
    {
        var (_, dropped) = (_bench.StoreNamed(), _bench.StoreNamed());
        _bench.Restart();
        _bench.Upkeep!.RequestScrub();
        _bench.World.RunFor(Second / 2);

        _bench.Catalog.Remove(dropped.Home, dropped.Id);
        _bench.Run(() => _bench.Disk.DropAsync(dropped.Home, [dropped.Id], CancellationToken.None).AsTask());
        _bench.World.RunFor(5 * Second);

        Assert.NotNull(_bench.Report.ScrubbedAt);
        Assert.Empty(_bench.Warnings);
    }

    // dCache 6665: after a file system repair the scrubber's state file was empty, and it never ran again.
    [Theory]
    [InlineData(0, 11)]
    [InlineData(3, 0.1)]
    public void Scrub_Runs_WhenItsPositionIsDamagedAndCannotBeSaved(int length, double hours)
    {
        var copy = _bench.StoreNamed();
        _bench.Files.FlipBit(Layout.PathOf(copy), 300);
        _bench.Files.Put("blocks/scrub.bin", new byte[length]);
        _bench.Files.LacksRoom = static operation => operation.Kind == DiskOperationKind.Write;

        _bench.Restart();
        _bench.World.RunFor(hours * Hour);

        Assert.Single(_bench.Catalog.Marked);
    }

    [Fact]
    public void Position_HasGoldenBytes_AndIsRefusedAfterAnyChange()
    {
        var bytes = new ScrubPosition(new WallTime(1), new WallTime(2), new WallTime(3), new KeyspaceId(4), "bcd"u8.ToArray()).Encode();

        Assert.Equal("6c042d520101000000000000000200000000000000030000000000000004000000626364", Convert.ToHexStringLower(bytes));
        Assert.Equal(bytes, ScrubPosition.TryDecode(bytes)!.Encode());
        for (var i = 0; i < bytes.Length; i++)
        {
            Assert.Null(ScrubPosition.TryDecode(bytes[..i]));
            Assert.Null(ScrubPosition.TryDecode([.. bytes[..i], (byte)~bytes[i], .. bytes[(i + 1)..]]));
        }
    }
}
