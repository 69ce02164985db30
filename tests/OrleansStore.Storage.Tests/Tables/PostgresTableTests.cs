using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;
using OrleansStore.Storage.Databases;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Postgres;
using OrleansStore.Storage.Testing;
using OrleansStore.Storage.Testing.Postgres;
using OrleansStore.Storage.Tests.Contract;
using OrleansStore.Storage.Tests.Encryption;
using OrleansStore.Storage.Tests.Postgres;

namespace OrleansStore.Storage.Tests.Tables;

[Collection(PostgresCollection.Name), Trait("Category", "Slow")]
public sealed class PostgresTableTests(PostgresFixture fixture)
{
    private const string CountTables = "SELECT count(*) FROM orleansstore.sorted_table";

    private readonly ModelBucket _bucket = new(seed: 1);
    private string? _database;

    private string DatabaseName => new NpgsqlConnectionStringBuilder(_database).Database!;

    [PostgresFact]
    public async Task BlockingRead_DoesNotWait_ForTheConnectionOfAnAsynchronousCall()
    {
        await using var host = await StartAsync();
        await using var database = new PostgresConnections(
            new() { ConnectionString = _database!, Database = new() { Owner = "a test" }, MaxSharedConnections = 1 }, TimeProvider.System, NullLogger.Instance);
        var rows = await database.Shared.RunAsync(
            (_, _) => Task.FromResult(database.Reads.Query("SELECT 7", [], static row => row.GetInt32(0))), CancellationToken.None);
        Assert.Equal([7], rows);
    }

    [PostgresFact]
    public async Task Takeover_FencesTheFormerOwner_AndDeletesItsLeftovers()
    {
        await using var first = await StartAsync();
        await using var second = await StartAsync();
        await LoadAsync(first);
        await _bucket.SaveAsync(ModelBucket.Numbered(0, 1200, new Prng(1).NextBytes(1000)));
        await _bucket.SaveAsync(ModelBucket.Numbered(100, 1000, value: null));
        await _bucket.FlushAsync(_bucket.RandomChanges(50));
        await ExecuteAsync("INSERT INTO orleansstore.sorted_table SELECT bucket, max(number) + 1, 0, 1 FROM orleansstore.sorted_table GROUP BY bucket");
        var (former, stale) = (_bucket.Store, _bucket.Set);

        await LoadAsync(second);
        while (await former.MaintainAsync(CancellationToken.None))
        {
        }

        Assert.Equal(4L, await ExecuteAsync(CountTables));
        _bucket.Verify();
        await _bucket.MaintainAsync();
        Assert.Equal(1L, await ExecuteAsync(CountTables));
        Assert.True(Assert.Throws<StoreException>(() => ModelBucket.Find(stale, ModelBucket.KeyOf(1))).IsTransient);

        await LoadAsync(first);
        await Assert.ThrowsAsync<StoreException>(async () => await former.CreateSnapshotAsync(ModelBucket.Id, default, ModelBucket.At(9), stale, 0));
        await _bucket.SaveAsync(_bucket.RandomChanges(50));
        await second.Storage.Snapshots.RemoveAsync(ModelBucket.Id);
        await second.Storage.Tables!.MaintainAsync(CancellationToken.None);
        _bucket.Verify();
        Assert.Empty(_bucket.Damage);

        await first.Storage.Snapshots.RemoveAsync(ModelBucket.Id);
        _bucket.MoveTo(null);
        await _bucket.MaintainAsync();
        Assert.Equal(0L, await ExecuteAsync(CountTables));
    }

    [PostgresFact]
    public async Task AnySilo_EncryptsAndRotatesTheRows_WhileTheirOwnerReadsAndWrites()
    {
        const string countSecrets = "SELECT count(*) FROM orleansstore.sorted_table_chunk WHERE position('secret' in data) > 0";
        await using (var plain = await StartAsync())
        {
            await LoadAsync(plain);
            await _bucket.SaveAsync([("r-secret", new Prng(1).NextBytes(200_000)), .. _bucket.RandomChanges(500)]);
            Assert.NotEqual(0L, await ExecuteAsync(countSecrets));
        }

        await using var owner = await StartAsync(TestKeys.Of(1));
        await using var other = await StartAsync(TestKeys.Of(1));
        await LoadAsync(owner);
        _bucket.Store.CacheBytes = 0;
        Assert.True((await other.Encryption.ScanAsync(CancellationToken.None)).PlaintextBytes > 200_000);
        for (var rotation = 0; rotation < 2; rotation++)
        {
            await other.Encryption.AddKeyAsync();
            Assert.True((await other.Encryption.RunAsync()).IsComplete);
            _bucket.Verify();
            await _bucket.SaveAsync([("r-secret-too", "secret"u8.ToArray())]);
            Assert.Equal(1L, await ExecuteAsync("SELECT count(DISTINCT key_id) FROM orleansstore.sorted_table_chunk"));
        }

        Assert.Equal(0L, await ExecuteAsync(countSecrets));
    }

    [PostgresFact]
    public async Task DamagedRows_AreReported_AndAFullSnapshotOfTheSameIndexReplacesThem()
    {
        await using var silo = await StartAsync();
        await LoadAsync(silo);
        await silo.TakeSnapshotAsync(ModelBucket.Id, default, ModelBucket.At(1), new byte[10]);
        string[] damages =
        [
            "UPDATE orleansstore.sorted_table_chunk SET data = set_bit(data, 99, 1 - get_bit(data, 99)) WHERE chunk = 1",
            "UPDATE orleansstore.sorted_table_chunk SET data = substring(data for 9) WHERE chunk = 1",
            "DELETE FROM orleansstore.sorted_table_chunk WHERE chunk = 1",
            "DELETE FROM orleansstore.sorted_table",
        ];
        foreach (var damage in damages)
        {
            await _bucket.SaveAsync([("r", new byte[200_000])]);
            await ScrubAsync();
            Assert.Empty(_bucket.Damage);
            await ExecuteAsync(damage);
            await ScrubAsync();
            Assert.Single(_bucket.Damage);
            Assert.Throws<CorruptionException>(_bucket.Verify);

            await silo.TakeSnapshotAsync(ModelBucket.Id, _bucket.Snapshot!.Revision, _bucket.Snapshot.Metadata, new byte[10]);
            _bucket.MoveTo(null);
            _bucket.Damage.Clear();
            await _bucket.MaintainAsync();
            Assert.Equal(0L, await ExecuteAsync(CountTables));
        }

        Task ScrubAsync() => ((DatabaseReplicaStorage)silo.Storage).Scrub.RunAsync(_ => true, _ => default, CancellationToken.None);
    }

    [PostgresFact]
    public async Task Start_FindsTheMissingTablesOfASleepingBucket()
    {
        await using (var silo = await StartAsync())
        {
            await LoadAsync(silo);
            await _bucket.SaveAsync([("r-large", new Prng(1).NextBytes(200_000))]);
            await _bucket.SaveAsync([("r-small", new byte[10])]);
        }

        Assert.Empty(await CheckAsync());
        await ExecuteAsync("UPDATE orleansstore.sorted_table_chunk SET chunk = 99 WHERE chunk = 3");
        Assert.Equal([ModelBucket.Id], await CheckAsync());
        await ExecuteAsync("UPDATE orleansstore.sorted_table_chunk SET chunk = 3 WHERE chunk = 99");
        Assert.Empty(await CheckAsync());
        await ExecuteAsync("DELETE FROM orleansstore.sorted_table WHERE from_mark = 0");
        Assert.Equal([ModelBucket.Id], await CheckAsync());
        await ExecuteAsync("DELETE FROM orleansstore.sorted_table");
        Assert.Equal([ModelBucket.Id], await CheckAsync());

        async Task<List<BucketId>> CheckAsync()
        {
            await using var started = await StartAsync();
            List<BucketId> damaged = [];
            started.Storage.Tables!.Damaged += (bucket, _) => damaged.Add(bucket);
            started.Storage.Tables.CheckChains();
            return damaged;
        }
    }

    [PostgresFact]
    public async Task FailedSwitch_KeepsItsTables_BecauseItMayHaveCommitted()
    {
        await using var silo = await StartAsync();
        await LoadAsync(silo);
        await ExecuteAsync("ALTER TABLE orleansstore.snapshot ADD CONSTRAINT refusal CHECK (state <> 3)");
        await Assert.ThrowsAsync<StoreException>(async () => await _bucket.SaveAsync(_bucket.RandomChanges(10)));
        _bucket.MoveTo(null);
        await _bucket.MaintainAsync();
        Assert.Equal(1L, await ExecuteAsync(CountTables));

        await LoadAsync(silo);
        await _bucket.MaintainAsync();
        Assert.Equal(0L, await ExecuteAsync(CountTables));
    }

    [PostgresFact]
    public async Task Tables_NeedTheirScript_WhichKeepsTheSchemaVersion_AndAWipeDeletesThem()
    {
        _database = await fixture.Server.CreateStoreAsync();
        await ExecuteAsync("DROP TABLE orleansstore.sorted_table_chunk, orleansstore.sorted_table");
        await using (var early = await StartAsync())
        {
            Assert.Null(early.Storage.Tables);
            Assert.Empty(await PostgresSchema.ApplyAsync(fixture.Server.ConnectionString(DatabaseName, "postgres"), CancellationToken.None));
            await using var late = await StartAsync();
            await LoadAsync(late);
            await _bucket.SaveAsync(_bucket.RandomChanges(10));
            Assert.Contains("Restart this silo", (await Assert.ThrowsAsync<StoreException>(() => LoadAsync(early))).Message, StringComparison.Ordinal);
        }

        await using var home = await PostgresProcess.OpenHomeAsync(_database);
        await home.TryHoldLinksAsync(CancellationToken.None);
        await home.WipeAsync();
        Assert.Equal(0L, await ExecuteAsync(CountTables));
    }

    private async Task<StorageProcess> StartAsync(MasterKeys? keys = null) =>
        await PostgresProcess.StartAsync(_database ??= await fixture.Server.CreateStoreAsync(), keys: keys);

    private async Task LoadAsync(StorageProcess silo)
    {
        await silo.Storage.OpenAsync(ModelBucket.Id, CancellationToken.None);
        await _bucket.LoadAsync(silo.Storage);
    }

    private Task<object?> ExecuteAsync(string statement) => fixture.Server.ExecuteAsync(DatabaseName, statement);
}
