using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Pruning;
using OrleansStore.Storage.Testing;
using static OrleansStore.Storage.Tests.Backups.ModelStore;

namespace OrleansStore.Storage.Tests.Backups;

/// <summary>A schedule prunes after each backup, and its clock jumps.</summary>
[Trait("Category", "Unit")]
public sealed class TimeGapTests
{
    private static readonly TimeSpan Every = TimeSpan.FromHours(4);

    private readonly StoreFolder _folder = new(CallsTo(new MemoryBackupTarget()), Id, keys: null);
    private readonly ModelStore _store = new(1);
    private DateTimeOffset _now = Noon;
    private ulong _sequence;

    [Theory, Trait("Category", "Slow"), Trait("Category", "Virtual")]
    [InlineData("24h,14d,3w", 90), InlineData("24h,14d,3w", 2), InlineData("24h", 30), InlineData("7d", 30), InlineData("2d", 3), InlineData("2w", 30)]
    public async Task Jump_AgesNoBackup_AndTheEarlierOnesExpireAsNewOnesAccumulate(string keep, int days)
    {
        var retention = Retention.Parse(keep);
        Assert.All(await RunAsync(retention, backups: 6 * 25), static result => Assert.Null(result.Doubt));
        var before = await ListAsync();

        _now = _now.AddDays(days);
        var first = Assert.Single(await RunAsync(retention, backups: 1));

        Assert.Empty(before.Except(await ListAsync()));
        Assert.Matches("waits, because no backup was taken between .* --trust-clock", first.Doubt);
        Assert.Null((await RunAsync(retention, backups: 6 * 25))[^1].Doubt);
        Assert.Empty(before.Intersect(await ListAsync()));
    }

    [Fact]
    public async Task Operator_CanVouchForTheClock()
    {
        await RunAsync(Retention.Parse("24h"), backups: 6);
        _now = _now.AddDays(30);
        await RunAsync(Retention.Parse("24h"), backups: 1);

        var pruner = new Pruner(_folder, static (step, token) => step(token)) { Every = Every, TrustsClock = true };

        Assert.Equal(6, (await pruner.PruneAsync(Retention.Parse("24h"), _now, isDryRun: false, default)).Backups.Count);
    }

    [Fact]
    public async Task BackupsWithoutASchedule_ExpireAtTheirUsualDistance_ButNotAfterAJump()
    {
        foreach (var days in (int[])[0, 7, 14, 21, 28, 200])
        {
            await _store.BackUpAsync(_folder, ++_sequence, Noon.AddDays(days));
            await PrunerOf(_folder).PruneAsync(Retention.Parse("16d"), Noon.AddDays(days), isDryRun: false, default);
        }

        Assert.Equal([3UL, 4, 5, 6], (await ListAsync()).Select(static id => id.Sequence));
    }

    private Task<List<BackupId>> ListAsync() => _folder.ListIdsAsync(Area.Manifests, default);

    private async Task<List<PruneResult>> RunAsync(Retention retention, int backups)
    {
        List<PruneResult> results = [];
        var pruner = new Pruner(_folder, static (step, token) => step(token)) { Every = Every };
        while (results.Count < backups)
        {
            await _store.BackUpAsync(_folder, ++_sequence, _now += Every);
            results.Add(await pruner.PruneAsync(retention, _now, isDryRun: false, default));
        }

        return results;
    }
}
