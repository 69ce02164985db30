using OrleansStore.Storage.Files;
using OrleansStore.Storage.Snapshots;
using OrleansStore.Storage.Space;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Storage.Tests.Space;

[Trait("Category", "Unit")]
public sealed class SpaceAccountTests
{
    private const int Volume = 1_000_000;
    private const int Reserve = 240_000;

    private readonly MemoryDisk _disk = new(1) { CapacityBytes = Volume };
    private readonly SpaceAccount _account;

    public SpaceAccountTests() => _account = new SpaceAccount(_disk, "/", new StorageOptions { MinReserveBytes = Reserve }, TimeProvider.System, null);

    [Theory]
    [InlineData(Reserve), InlineData(4L << 30)]
    public void Levels_FallAsTheUrgencyRises(long reserve)
    {
        long[] levels =
        [
            SpaceLevels.Blocks(reserve), SpaceLevels.Spare(reserve), SpaceLevels.Moves(reserve), SpaceLevels.Of(SpaceUse.Split, reserve),
            SpaceLevels.NearlyExhausted(reserve), SpaceLevels.Critical(reserve), .. Enum.GetValues<SpaceUse>()[1..].Select(use => SpaceLevels.Of(use, reserve)),
        ];

        Assert.Equal(levels.Distinct().OrderDescending(), levels);
    }

    [Fact]
    public async Task Entries_LeaveTheSpaceOfASnapshot_OnceTheDiskIsShort()
    {
        using (await _account.ReserveAsync(SpaceUse.Snapshot, 160_000))
        {
            Assert.Equal(Volume - (Reserve / 6), _account.SpaceFor(SpaceUse.Entries));
            _disk.ForeignBytes = 800_000;
            await _account.CheckAsync();
            Assert.False(_account.TryAdmit(SpaceUse.Entries, 1));
        }

        Assert.True(_account.TryAdmit(SpaceUse.Entries, 160_000));
    }

    [Fact]
    public async Task Split_CountsSnapshotsEntriesAndOtherSplits()
    {
        using var snapshot = await _account.ReserveAsync(SpaceUse.Snapshot, 100_000);
        using var split = await _account.ReserveAsync(SpaceUse.Split, 20_000);
        Assert.True(_account.TryAdmit(SpaceUse.Entries, 3_000));

        Assert.Equal(Volume - Reserve - 123_000, _account.SpaceFor(SpaceUse.Split));
    }

    [Fact]
    public async Task Relief_TakesTheSpaceOfAMerge_WhichIsRefusedBeforeTheDiskIsFull()
    {
        await using (StagedFile merge = await StageAsync(SpaceUse.Snapshot, 900_000), relief = await StageAsync(SpaceUse.Relief, 900_000))
        {
            var refusal = await Assert.ThrowsAsync<StoreException>(async () => await merge.WriteAsync(0, new byte[200_000]));
            await relief.WriteAsync(0, new byte[950_000]);

            Assert.Equal((ErrorCode.DiskFull, 950_000), (refusal.Code, _disk.UsedBytes));
        }

        Assert.Equal(0, _account.OpenBytes);
    }

    [Fact]
    public async Task Measurement_DoesNotForgetAWriteInFlight()
    {
        await using var file = await StageAsync(SpaceUse.Snapshot, 0);
        var held = new TaskCompletionSource();
        _disk.Latency = operation => operation.Kind == DiskOperationKind.Write ? new ValueTask(held.Task) : default;
        var write = file.WriteAsync(0, new byte[600_000]);

        await _account.CheckAsync();

        Assert.False(_account.TryAdmit(SpaceUse.Release, 600_000));
        held.SetResult();
        await write;
    }

    private async Task<StagedFile> StageAsync(SpaceUse use, long bytes) =>
        new(await _disk.OpenAsync($"/{use}", FileOpenMode.Create), await _account.ReserveAsync(use, bytes));
}
