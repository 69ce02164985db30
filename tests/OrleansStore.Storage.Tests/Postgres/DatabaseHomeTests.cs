using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Storage.Databases;
using OrleansStore.Storage.Testing;
using OrleansStore.Storage.Tests.Contract;

namespace OrleansStore.Storage.Tests.Postgres;

/// <summary>What a silo finds out about its database after it has opened it.</summary>
[Trait("Category", "Unit")]
public sealed class DatabaseHomeTests
{
    private static readonly BucketId Bucket = new(1);
    private static readonly byte[] History = [1, 2, 3];

    private readonly MemoryDatabase _database = new(() => TimeSpan.Zero);

    [Fact]
    public async Task ReadRecord_ReportsNoWipe_WhenThisSiloInitializesTheDatabaseDuringTheRead()
    {
        var response = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Queue<Task> trips = [];
        await using var home = await OpenAsync(seed: 1, () => trips.TryDequeue(out var trip) ? new ValueTask(trip) : ValueTask.CompletedTask);

        // The read reaches the empty database, and its response is delayed until the database is initialized.
        trips.Enqueue(Task.CompletedTask);
        trips.Enqueue(response.Task);
        var read = home.ReadRecordAsync();
        await home.InitializeAsync(StorageHost.Identity);
        response.SetResult();

        Assert.Null(await read);
        Assert.Equal(StorageHost.Identity, home.Identity);
    }

    [Fact]
    public async Task Doubt_IsOfNow_NotOfTheOpening()
    {
        await using var first = await OpenAsync(seed: 1);
        await first.InitializeAsync(StorageHost.Identity);
        await first.WriteHistoryAsync(History, isOutdated: false);
        await using var second = await OpenAsync(seed: 2);
        Assert.Null(await second.FindDoubtAsync());

        // Its server fails over to one that lagged.
        _database.Origin = _database.Origin!.Value with { Timeline = 2 };
        Assert.Contains("from timeline 1 to 2", await second.FindDoubtAsync(), StringComparison.Ordinal);

        // Another silo has settled that.
        await first.WriteHistoryAsync(History, isOutdated: false);
        Assert.Null(await second.FindDoubtAsync());
        Assert.Null(second.Doubt);
    }

    [Fact]
    public async Task FailOver_IsNotDoubted_ByASiloThatFindsItsLastFlush()
    {
        await using var home = await OpenAsync(seed: 1);
        await home.InitializeAsync(StorageHost.Identity);
        await home.WriteHistoryAsync(History, isOutdated: false);
        var completions = new AwaitedCompletions();
        await using var storage = await DatabaseReplicaStorage.OpenAsync(home, completions);
        var log = (await storage.OpenAsync(Bucket, CancellationToken.None)).Log;
        Assert.Equal(AppendStatus.Queued, log.TryAppend(StorageContract.Entries(1, 1), 1));
        Assert.Null((await completions.WaitAsync(log.Writer, 1)).Failure);

        _database.Origin = _database.Origin!.Value with { Timeline = 2 };
        Assert.Null(await home.FindDoubtAsync());
    }

    [Fact]
    public async Task Wipe_IsRefused_WhileABucketIsOpen_AndLeavesARecord()
    {
        await using var home = await OpenAsync(seed: 1);
        await home.InitializeAsync(StorageHost.Identity);
        await using (var other = await OpenAsync(seed: 2))
        {
            await using var storage = await DatabaseReplicaStorage.OpenAsync(other, new AwaitedCompletions());
            await storage.OpenAsync(Bucket, CancellationToken.None);
            Assert.Equal(ErrorCode.DataFolderInUse, (await Assert.ThrowsAsync<StoreException>(() => home.WipeAsync(History).AsTask())).Code);
            Assert.Equal(StorageHost.Identity, home.Identity);
        }

        await home.WipeAsync(History);
        Assert.Null(home.Identity);
        Assert.Equal(History, await home.ReadRecordAsync());
    }

    private async Task<DatabaseHome> OpenAsync(ulong seed, Func<ValueTask>? travel = null)
    {
        // Its claim is not renewed while a test runs: the database is used by one thread at a time.
        var options = new DatabaseOptions { Owner = "a test", ClaimDuration = TimeSpan.FromMinutes(1) };
        var client = new MemoryDatabaseClient(_database, travel ?? (static () => ValueTask.CompletedTask));
        var home = await DatabaseHome.OpenAsync(
            new DatabaseEnvironment(client, options, TaskScheduler.Default, TimeProvider.System, new SplitMix64(seed), NullLogger.Instance),
            CancellationToken.None);
        await home.TryHoldLinksAsync(CancellationToken.None);
        return home;
    }
}
