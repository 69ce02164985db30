using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Pruning;
using OrleansStore.Archive.Reading;
using OrleansStore.Archive.Targets;
using OrleansStore.Storage.Testing;
using static OrleansStore.Storage.Tests.Backups.ModelStore;

namespace OrleansStore.Storage.Tests.Backups;

[Trait("Category", "Simulation")]
public sealed class PruneTests
{
    private static readonly Retention OnlyNewest = new(0, 0, 0);

    private readonly MemoryBackupTarget _target = new();
    private readonly ModelStore _store = new ModelStore().Put(0, "a", "1").Put(1, "blob-1", "1");
    private ulong _holder;

    private StoreFolder Folder => new(CallsTo(_target), Id, keys: null);

    /// <summary>Run 2 backs up and prunes. It stops before each of its calls in turn, while run 3 takes over the lock, and may then go on unaware.</summary>
    [Theory, InlineData(false, false), InlineData(false, true), InlineData(true, false), InlineData(true, true)]
    public async Task NewestBackup_StaysWhole_WhereverARunnerIsKilledOrPaused(bool resumes, bool successorBacksUp)
    {
        for (var step = 0; ; step++)
        {
            _target.Objects.Clear();
            var store = new ModelStore().Put(0, "a", "1").Put(1, "blob-1", "1");
            await store.BackUpAsync(Folder, _holder = 1);
            var (folder, resume) = PauseAt(step);
            var stale = RunAsync(store.Put(0, "a", "2"), folder, 2);
            if (stale.IsCompleted)
            {
                await stale;
                Assert.InRange(step, 20, 100);
                return;
            }

            _holder = 3;
            await (successorBacksUp ? RunAsync(store.Put(1, "blob-1", "3"), Folder, 3) : PruneAsync(Folder, 3));
            await AssertAllWholeAsync();
            if (resumes)
            {
                resume.SetResult();
                Assert.True(await Xunit.Record.ExceptionAsync(() => stale) is null or StoreException);
                await AssertAllWholeAsync();
            }

            await RunAsync(store.Put(0, "a", "4"), Folder, 4);
            await AssertAllWholeAsync();
            Assert.Equal(1 + 2 + 1, _target.Names().Length);
        }
    }

    [Fact]
    public async Task Pruner_KeepsTheParentOfAnUnfinishedRun_WhenAnOlderRunFinishesMeanwhile()
    {
        await _store.BackUpAsync(Folder, 1);
        var (olderMayGo, laterMayGo) = (new TaskCompletionSource(), new TaskCompletionSource());
        var older = new ModelStore().Put(0, "b", "2").Put(0, "c", "2").BackUpAsync(Folder, 2, confirm: () => olderMayGo.Task);
        var later = _store.BackUpAsync(Folder, 3, confirm: () => laterMayGo.Task);
        olderMayGo.SetResult();
        await older;

        await PruneAsync(Folder, _holder = 4);
        laterMayGo.SetResult();

        Assert.Equal(_store.Describe(), await ReadAsync(Folder, (await later).Summary.Id));
    }

    [Fact]
    public async Task Pruner_DeletesNothing_AfterItHasLostTheLock()
    {
        await _store.BackUpAsync(Folder, 1);
        await _store.Put(0, "a", "2").BackUpAsync(Folder, 2);
        var before = _target.Names();

        _holder = 4;
        await Assert.ThrowsAsync<StoreException>(() => PruneAsync(Folder, 3));

        Assert.Equal(before, _target.Names());
    }

    [Fact]
    public async Task RestoredStore_DeletesNothingOfTheOriginal_AndForeignFilesStay()
    {
        await _store.BackUpAsync(Folder, 1);
        await _store.Put(0, "a", "2").BackUpAsync(Folder, 2);
        var copy = new StoreFolder(CallsTo(_target), new StoreId(Id.Value + 1), keys: null);
        _target.Objects[$"{copy.Store}/chunks/notes.txt"] = _target.Objects[$"{copy.Store}/manifests/.DS_Store"] = _target.Objects["lost+found/x"] = [1];
        _target.Objects[$"{copy.Store}/manifests/"] = _target.Objects[$"{copy.Store}/chunks/"] = [];
        var before = _target.Names();

        await RunAsync(_store, copy, 8);
        await RunAsync(_store.Put(0, "a", "3"), copy, 9);

        Assert.Empty(before.Except(_target.Names()));
        Assert.Equal([9UL, 2, 1], (await BackupCatalog.ListAsync(CallsTo(_target), 10, default)).Backups.Select(backup => backup.Id.Sequence));
    }

    [Fact]
    public async Task Pruning_KeepsRescuesAndTheNewestVerifiedBackup_EvenWithoutItsKey()
    {
        var encrypted = new StoreFolder(CallsTo(_target), Id, Keys('a'));
        var rescue = (await _store.BackUpAsync(Folder, 0)).Summary.Id;
        await _store.BackUpAsync(encrypted, 1);
        var verified = (await _store.Put(0, "a", "2").BackUpAsync(encrypted, 2)).Summary.Id;
        await BackupCatalog.VerifyAsync(encrypted, verified, TimeProvider.System, (_, _) => { }, default);
        await _store.Put(0, "a", "3").BackUpAsync(encrypted, 3);

        await RunAsync(_store, Folder, 4);

        Assert.Equal([0UL, 2, 4], (await Folder.ListIdsAsync(Area.Manifests, default)).Select(id => id.Sequence));
        await VerifyAsync(encrypted, verified);
        await VerifyAsync(Folder, rescue);
        var pruner = PrunerOf(Folder);
        var newest = await Assert.ThrowsAsync<StoreException>(() => pruner.DeleteAsync(verified with { Sequence = 4 }, default));
        Assert.Equal(ErrorCode.Unsafe, newest.Code);
        await pruner.DeleteAsync(rescue, default);
        await pruner.DeleteAsync(verified, default);
        Assert.Equal(1 + 2 + 1, _target.Names().Length);
    }

    [Fact]
    public async Task Folder_IsPrunedOfPartialFilesAndEmptyFolders_AndIsNotCreatedAgain()
    {
        var root = Directory.CreateTempSubdirectory("backup-");
        var folder = new StoreFolder(CallsTo(new FolderBackupTarget(root.FullName)), Id, keys: null);
        try
        {
            var first = (await _store.BackUpAsync(folder, 1)).Summary.Id;
            await File.WriteAllTextAsync($"{root.FullName}/{Id}/chunks/{first}/1.abc.partial", "x");
            await File.WriteAllTextAsync($"{root.FullName}/{Id}/manifests/{first}.abc.partial", "x");

            await RunAsync(_store.Put(0, "a", "2").Put(1, "blob-1", "2"), folder, 2);

            Assert.Equal(_store.Describe(), await ReadAsync(folder, first with { Sequence = 2 }));
            Assert.Empty(root.GetFileSystemInfos($"{first}*", SearchOption.AllDirectories));
        }
        finally
        {
            root.Delete(recursive: true);
        }

        Assert.Equal(ErrorCode.Unavailable, (await Assert.ThrowsAsync<StoreException>(() => _store.BackUpAsync(folder, 3))).Code);
        Assert.False(Directory.Exists(root.FullName));
    }

    [Fact]
    public async Task Folder_TakesNoObjectBelowItsReserve_ButCanBePruned()
    {
        var (root, isFull) = (Directory.CreateTempSubdirectory("backup-"), false);
        var folder = new StoreFolder(CallsTo(new FolderBackupTarget(root.FullName).WithReserve(size => isFull ? size : 0)), Id, keys: null);
        try
        {
            await _store.BackUpAsync(folder, 1);
            await _store.Put(0, "a", "2").BackUpAsync(folder, 2);
            isFull = true;

            Assert.Equal(ErrorCode.DiskFull, (await Assert.ThrowsAsync<StoreException>(() => _store.Put(0, "a", "3").BackUpAsync(folder, 3))).Code);
            Assert.Single((await PruneAsync(folder, _holder = 4)).Backups);
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }

    // Like an SMB share, /proc refuses to sync a directory.
    [LinuxFact]
    public void Folder_Works_OnAFileSystemThatCannotSyncDirectories()
    {
        Assert.Throws<IOException>(() => Storage.Files.NativeSync.SyncDirectory("/proc"));
        FolderBackupTarget.SyncFolder("/proc");
    }

    [Fact]
    public async Task TargetThatTakesNoWrites_CanStillBeVerifiedAndPruned()
    {
        await _store.BackUpAsync(Folder, 1);
        var id = (await _store.Put(0, "a", "2").BackUpAsync(Folder, 2)).Summary.Id;
        _target.Before = (action, _) => action == "write" ? throw new Storage.Files.DiskFullException("No space left") : Task.CompletedTask;

        Assert.Contains("is intact", await BackupCatalog.VerifyAsync(Folder, id, TimeProvider.System, (_, _) => { }, default), StringComparison.Ordinal);
        Assert.Equal(1, (await PruneAsync(Folder, _holder = 3)).Objects);
    }

    [Fact]
    public void Retention_KeepsTheSame_WhetherItIsAppliedHourlyOrOnce_AndNothingExpiresWhileBackupsFail()
    {
        var retention = Retention.Parse("8w, 24h,14d");
        var all = Enumerable.Range(1, 100 * 6).Select(i => BackupId.Create(Id, Noon.AddHours(4 * i), (ulong)i)).ToList();
        List<BackupId> kept = [];
        foreach (var backup in all)
        {
            kept = [.. retention.Select([.. kept, backup], [], backup.Time).OrderBy(id => id.Sequence)];
        }

        // The last backup is at noon on a Tuesday: 6 of the last 24 hours, 12 more days, and the Sundays of 5 more weeks.
        Assert.Equal((DayOfWeek.Tuesday, 6 + 12 + 5), (all[^1].Time.DayOfWeek, kept.Count));
        Assert.All(kept[..5], backup => Assert.Equal((DayOfWeek.Sunday, 20), (backup.Time.DayOfWeek, backup.Time.Hour)));
        Assert.Equal(kept, retention.Select(all, [], all[^1].Time.AddYears(1)).OrderBy(id => id.Sequence));
        Assert.Contains(all[all.IndexOf(kept[0]) - 1], retention.Select(all, damaged: [kept[0]], all[^1].Time));
        Assert.Equal("24h,14d,8w", retention.ToString());
    }

    [Theory]
    [InlineData("7d", "24h,7d"), InlineData("8w", "24h,7d,8w"), InlineData("1h,8w", "1h,7d,8w"), InlineData("0h,0d,8w", "0h,0d,8w"), InlineData("0h", "0h")]
    public void Retention_KeepsTheLatestBackups_UnlessItSaysOtherwise(string text, string meaning)
    {
        Assert.Equal(meaning, Retention.Parse(text).ToString());
        Assert.Equal(Retention.Parse(text), Retention.Parse(meaning));
    }

    [Theory]
    [InlineData(""), InlineData("24"), InlineData("h"), InlineData("1h,2h"), InlineData("-1d"), InlineData("1.5d"), InlineData("10000w"), InlineData("6m")]
    [InlineData("1h,"), InlineData("1\0h")]
    public void Retention_IsRefused(string text) => Assert.False(Retention.TryParse(text, out _));

    private async Task RunAsync(ModelStore store, StoreFolder folder, ulong token)
    {
        _holder = token;
        await store.BackUpAsync(folder, token, confirm: () => Confirm(token));
        await PruneAsync(folder, token);
    }

    private Task<PruneResult> PruneAsync(StoreFolder folder, ulong token) =>
        new Pruner(folder, (step, _) => RunLockedAsync(step, token)).PruneAsync(OnlyNewest, Noon, isDryRun: false, default);

    private async Task RunLockedAsync(Func<CancellationToken, Task> step, ulong token)
    {
        await Confirm(token);
        await step(default);
        await Confirm(token);
    }

    private Task Confirm(ulong token) => _holder == token ? Task.CompletedTask : throw new StoreException(ErrorCode.LockLost, "lost");

    private (StoreFolder Folder, TaskCompletionSource Resume) PauseAt(int step)
    {
        var (resume, calls) = (new TaskCompletionSource(), 0);
        var view = new MemoryBackupTarget { Objects = _target.Objects, Before = (_, _) => calls++ >= step ? resume.Task : Task.CompletedTask };
        return (new StoreFolder(CallsTo(view), Id, keys: null), resume);
    }

    private async Task AssertAllWholeAsync()
    {
        var backups = await Folder.ListIdsAsync(Area.Manifests, default);
        Assert.NotEmpty(backups);
        foreach (var id in backups)
        {
            await VerifyAsync(Folder, id);
        }
    }
}
