using OrleansStore.Storage.Files;
using OrleansStore.Storage.Space;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Storage.Tests.Space;

[Trait("Category", "Unit")]
public sealed class BallastTests
{
    private const int Base = 100_000;
    private const int Volume = 16 * Base;
    private const int Reserve = 2 * Base;

    private readonly MemoryDisk _disk = new(1) { CapacityBytes = Volume, CanAllocate = true };
    private readonly DiskSpaceMonitor _monitor = new(reservePercent: 0, Reserve);
    private Ballast _ballast;

    public BallastTests() => _ballast = new Ballast(_disk, Ballast.FileName);

    private BallastFileSystem Files => new(_disk, _ballast);

    [Theory]
    [InlineData(Volume, Base)]
    [InlineData((Reserve * 3 / 2) + 7, 7)]
    [InlineData(Reserve + 7, 0)]
    public async Task Base_GrowsOnlyWhileTheSiloStaysClearOfItsReserve(long free, long held)
    {
        _disk.ForeignBytes = Volume - free;

        var space = await AdjustAsync();

        Assert.Equal((held, free - held), (space.BallastBytes, space.AvailableBytes));
    }

    [Fact]
    public async Task FullDisk_HasSpaceForReliefOnly_UntilTheBallastIsUsedUp()
    {
        await AdjustAsync();
        _disk.ForeignBytes = Volume - Base;
        var space = await AdjustAsync();

        await Files.ReplaceAsync("/", "first", new byte[Base / 2]);

        Assert.True(space.SpaceFor(SpaceUse.Relief) > Base / 2 && space.SpaceFor(SpaceUse.Snapshot) < 0);
        Assert.True(_ballast.WasReleased);
        Assert.InRange(_disk.AllocatedBytes, Base / 3, Base / 2);
        await Assert.ThrowsAsync<DiskFullException>(async () => await Files.ReplaceAsync("/", "second", new byte[Base]));

        _disk.ForeignBytes = 0;
        Assert.Equal(Base, (await AdjustAsync()).BallastBytes);
    }

    [Fact]
    public async Task FullDisk_TakesAWrite_AfterACrashHasUndoneADeletion()
    {
        await AdjustAsync();
        await Files.ReplaceAsync("/", "table", new byte[2 * Base]);
        await Files.DeleteAsync("/table");
        _disk.ForeignBytes = Volume - _disk.UsedBytes;

        _disk.Crash(CrashLoss.All);
        await Files.ReplaceAsync("/", "start", new byte[1]);

        Assert.Equal(["start", "table"], _disk.Files().Select(static file => file.Path));
    }

    [Fact]
    public async Task Sync_IsNotRepeated()
    {
        await AdjustAsync();
        var syncs = 0;
        _disk.LacksRoom = operation => operation.Kind == DiskOperationKind.Sync && ++syncs == 1;

        await Assert.ThrowsAsync<DiskFullException>(async () => await Files.ReplaceAsync("/", "file", new byte[1]));
    }

    [Fact]
    public async Task Surplus_CountsAsFree_AndMakesWayBeforeTheReserveIsTouched()
    {
        _ballast.WantSurplus(Volume);
        var space = await AdjustAsync();

        var account = new SpaceAccount(Files, "/", new StorageOptions { MinReserveBytes = Reserve }, TimeProvider.System, _ballast);
        await account.CheckAsync();
        await account.WriteAsync(await Files.OpenAsync("/half", FileOpenMode.Create), 0, new byte[Base]);

        Assert.Equal(Volume - Base, space.AvailableBytes);
        Assert.Equal(Reserve, Volume - _disk.UsedBytes);
    }

    [Fact]
    public async Task Surplus_OutlastsARestart_UntilItIsNoLongerWanted()
    {
        _ballast.WantSurplus(Base);
        await AdjustAsync();
        _ballast = new Ballast(_disk, Ballast.FileName);

        await AdjustAsync();
        Assert.Equal(2 * Base, _disk.AllocatedBytes);

        _ballast.WantSurplus(0);
        await AdjustAsync();
        Assert.Equal(Base, _disk.AllocatedBytes);
    }

    [Fact]
    public async Task BlocksThatRootHasUsed_DoNotCount()
    {
        await AdjustAsync();
        Assert.Equal((Base, null), (_ballast.AssuredBytes, _ballast.Warning));
        _ballast.AddTo(new DiskSpace(1, Volume) { RootBytes = 2 * Base });

        var space = _ballast.AddTo(new DiskSpace(0, Volume) { RootBytes = Base + 7 });

        Assert.Equal((7, 7), (space.BallastBytes, _ballast.AssuredBytes));
        Assert.Contains("200 kB for root", _ballast.Warning, StringComparison.Ordinal);
    }

    [Fact]
    public void FileSystemWithoutAGuarantee_GetsAWarning_AndNoSurplus()
    {
        var volume = new DiskSpace(Volume, Volume) { UnassuredFormat = "ZFS" };
        _ballast.WantSurplus(Base);
        _monitor.Update(_ballast.AddTo(volume));
        _ballast.Adjust(_monitor.Report);

        Assert.Equal((Volume, 0), (_ballast.AddTo(volume).AvailableBytes, _ballast.AssuredBytes));
        Assert.StartsWith("ZFS", _ballast.Warning, StringComparison.Ordinal);
    }

    [Fact]
    public void LocalFile_GrowsOnLinux_AndShrinks()
    {
        IAllocatingFileSystem files = new LocalFileSystem();
        var (path, granted) = (Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()), OperatingSystem.IsLinux() ? Base : 0);
        try
        {
            Assert.Equal(0, files.MeasureAllocation(path));
            Assert.Equal(granted, files.Allocate(path, Base));
            Assert.Equal(granted / 2, files.Allocate(path, Base / 2));
            Assert.Equal(granted / 2, files.MeasureAllocation(path));
        }
        finally
        {
            File.Delete(path);
        }
    }

    private async Task<SpaceReport> AdjustAsync()
    {
        _monitor.Update(await Files.GetSpaceAsync("/"));
        _ballast.Adjust(_monitor.Report);
        _monitor.Update(await Files.GetSpaceAsync("/"));
        return _monitor.Report;
    }
}
