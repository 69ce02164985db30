using Npgsql;
using OrleansStore.Consensus;
using OrleansStore.Storage.Databases;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Postgres;
using OrleansStore.Storage.Testing;
using OrleansStore.Storage.Testing.Postgres;
using OrleansStore.Storage.Tests.Contract;
using OrleansStore.Storage.Tests.Postgres;
using static OrleansStore.Storage.Tests.Contract.StorageContract;

namespace OrleansStore.Storage.Tests.Encryption;

/// <summary>Encryption with several silos on one database, and with rows that were changed outside the store.</summary>
[Collection(PostgresCollection.Name), Trait("Category", "Slow")]
public sealed class PostgresEncryptionTests(PostgresFixture fixture)
{
    private static readonly BucketId Bucket = new(1);
    private static readonly MasterKeys Keys = TestKeys.Of(1);
    private static readonly byte[] Content = new Prng(1).NextBytes(200_000);

    private string _database = string.Empty;

    [PostgresFact]
    public async Task Silo_NeverWritesWithADroppedKey_AlthoughItHasNotSeenTheRotation()
    {
        _database = await fixture.Server.CreateStoreAsync();
        await using (var unaware = await StartAsync(Keys))
        {
            var log = (await unaware.OpenAsync(Bucket)).Log;
            await RotateAsync();
            await unaware.AppendAsync(log, Entries(1, 3));
            await RotateAsync();
            await unaware.TakeSnapshotAsync(Bucket, new Revision(1), At(1, term: 1), Content);
            await RotateAsync();
            await unaware.AppendAsync(log, Entries(3, 2, term: 2));
            await RotateAsync();

            Assert.Equal(4, (await unaware.OpenAsync(Bucket)).State.Entries.Count);
        }

        await using var next = await StartAsync(Keys);
        Assert.Equal(Content, await next.ReadSnapshotAsync((await next.OpenAsync(Bucket)).State.Snapshot!));
    }

    [PostgresFact]
    public async Task Rotation_WaitsForAWrite_ThatHasCheckedItsKeyButNotCommitted()
    {
        _database = await fixture.Server.CreateStoreAsync();
        await using var silo = await StartAsync(Keys);
        var log = (await silo.OpenAsync(Bucket)).Log;
        await using var blocker = await BeginAsync("SELECT FROM orleansstore.replica FOR UPDATE");
        var append = silo.AppendAsync(log, Entries(1, 1));
        await WaitForBlockedAsync(1);

        var rotation = silo.Encryption.AddKeyAsync().AsTask();
        await WaitForBlockedAsync(2);
        await PostgresSchema.ExecuteAsync(blocker, "COMMIT", CancellationToken.None);
        await Task.WhenAll(append, rotation);

        Assert.Equal([1U, 2U], (await silo.Encryption.DropUnusedKeysAsync(CancellationToken.None)).Keys.Select(key => key.Id));
    }

    [PostgresFact]
    public async Task Rewrite_SkipsALockedRowAndKeepsItsKey_UntilTheNextPass()
    {
        await using var silo = await StartWithDataAsync(Keys);
        await silo.Encryption.AddKeyAsync();
        await using var blocker = await BeginAsync("SELECT FROM orleansstore.log_entry WHERE index = 2 FOR UPDATE");

        Assert.Equal(50 + Envelope.OverheadBytes, (await silo.Encryption.RunAsync()).PendingBytes);
        await PostgresSchema.ExecuteAsync(blocker, "COMMIT", CancellationToken.None);

        Assert.True((await silo.Encryption.RunAsync()).IsComplete);
    }

    [PostgresFact]
    public async Task Silos_AgreeOnOneKeyring_WhenTheyCreateRotateAndRewriteAtTheSameTime()
    {
        await (await StartWithDataAsync(keys: null)).DisposeAsync();
        var silos = await Task.WhenAll(StartAsync(Keys), StartAsync(Keys));
        await using var first = silos[0];
        await using var second = silos[1];

        await Task.WhenAll(silos.Select(async silo =>
        {
            for (var round = 0; round < 5; round++)
            {
                await silo.Encryption.AddKeyAsync();
                await silo.Encryption.RunAsync();
            }
        }));

        Assert.Equal(11U, Assert.Single((await first.Encryption.RunAsync()).Keys).Id);
        await using var next = await StartAsync(Keys);
        Assert.Equal(Content, await next.ReadSnapshotAsync((await next.OpenAsync(Bucket)).State.Snapshot!));
    }

    [PostgresFact]
    public async Task Encryption_IsNotTurnedOn_WhileASiloWithoutAKeyRuns()
    {
        await using var keyless = await StartWithDataAsync(keys: null);
        var log = (await keyless.OpenAsync(Bucket)).Log;

        var refusal = await Assert.ThrowsAsync<MasterKeyException>(
            () => PostgresProcess.StartAsync(_database, new DatabaseOptions { Owner = "new", RetryFor = TimeSpan.FromMilliseconds(100) }, keys: Keys));

        Assert.Contains("(a test)", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(0L, await ExecuteAsync("SELECT count(*) FROM orleansstore.keyring"));
        await keyless.AppendAsync(log, Entries(4, 1));
    }

    [PostgresFact]
    public async Task SiloWithoutAKey_IsFenced_WhenEncryptionWasTurnedOnAfterItLostItsClaim()
    {
        _database = await fixture.Server.CreateStoreAsync();
        await using var paused = await PostgresProcess.StartAsync(_database, new DatabaseOptions { Owner = "old", ClaimDuration = TimeSpan.FromMinutes(1) });
        var log = (await paused.OpenAsync(Bucket)).Log;
        await ExecuteAsync("DELETE FROM orleansstore.claim");
        await using var silo = await StartAsync(Keys);

        Assert.Equal(AppendStatus.Queued, log.TryAppend(Entries(1, 1), 1));

        Assert.Equal(ErrorCode.WriterFenced, (await paused.Completions.WaitAsync(log.Writer, 1)).Failure?.Code);
    }

    [PostgresFact]
    public async Task Start_SaysHowToAddTheTable_WhenTheSchemaIsFromAnEarlierRelease()
    {
        _database = await fixture.Server.CreateStoreAsync();
        await ExecuteAsync("DROP TABLE orleansstore.keyring");
        await (await StartAsync(keys: null)).DisposeAsync();

        var refusal = await Assert.ThrowsAsync<MasterKeyException>(() => StartAsync(Keys));

        Assert.Contains("ostore schema apply", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(await PostgresSchema.ApplyAsync(fixture.Server.ConnectionString(DatabaseName, "postgres"), CancellationToken.None));
        await (await StartAsync(Keys)).DisposeAsync();
    }

    [PostgresFact]
    public async Task Identity_KeepsTheEncryptedFormat_WhenItIsRewrittenWithoutAKey()
    {
        await (await StartWithDataAsync(Keys)).DisposeAsync();
        await using (var home = await PostgresProcess.OpenHomeAsync(_database, new DatabaseOptions { Owner = "ostore", IsExclusive = true }))
        {
            await home.WriteHistoryAsync([1], isOutdated: false);
            await home.AcceptAsync();
            await Assert.ThrowsAsync<MasterKeyException>(async () => await DatabaseReplicaStorage.OpenAsync(home, new AwaitedCompletions()));
        }

        await ExecuteAsync("DELETE FROM orleansstore.keyring");

        Assert.Contains("keyring", (await Assert.ThrowsAsync<CorruptionException>(() => StartAsync(Keys))).Message, StringComparison.Ordinal);
    }

    [PostgresFact]
    public async Task Rows_AreRefused_WhenTheyAreMovedCutOrPlaintextAgain()
    {
        await (await StartWithDataAsync(keys: null)).DisposeAsync();
        await ExecuteAsync("CREATE TABLE plain_chunk AS TABLE orleansstore.snapshot_chunk; CREATE TABLE plain_entry AS TABLE orleansstore.log_entry");
        await using var silo = await StartAsync(Keys);
        Assert.True((await silo.Encryption.RunAsync()).IsComplete);
        await ExecuteAsync("CREATE TABLE good_chunk AS TABLE orleansstore.snapshot_chunk; CREATE TABLE good_entry AS TABLE orleansstore.log_entry");
        var moved = new Entry(new Term(1), new LogIndex(2), EncryptedEntry.Mark(EntryType.Normal), (byte[])(await ExecuteAsync(
            "SELECT data FROM good_entry WHERE index = 3"))!);
        string[] changes =
        [
            "UPDATE orleansstore.snapshot_chunk c SET data = g.data FROM good_chunk g WHERE c.number = 1 AND g.number = 2",
            "UPDATE orleansstore.snapshot_chunk SET data = substring(data for 65583) WHERE number = 1",
            "UPDATE orleansstore.snapshot_chunk c SET data = p.data FROM plain_chunk p WHERE c.number = 3 AND p.number = 3",
            $"UPDATE orleansstore.log_entry l SET data = g.data, checksum = {EntryChecksum.Compute(Bucket, moved)} FROM good_entry g "
                + "WHERE l.index = 2 AND g.index = 3",
            "DELETE FROM orleansstore.log_entry WHERE index = 2",
            "DELETE FROM orleansstore.log_entry; INSERT INTO orleansstore.log_entry TABLE plain_entry",
        ];

        foreach (var change in changes)
        {
            await ExecuteAsync(change);
            await Assert.ThrowsAsync<CorruptionException>(ReadAsync);
            await ExecuteAsync("""
                DELETE FROM orleansstore.log_entry; INSERT INTO orleansstore.log_entry TABLE good_entry;
                DELETE FROM orleansstore.snapshot_chunk; INSERT INTO orleansstore.snapshot_chunk TABLE good_chunk
                """);
            Assert.Equal(Content, await ReadAsync());
        }

        // A rotation must not turn planted plaintext into valid data.
        await ExecuteAsync(changes[^1]);
        await silo.Encryption.AddKeyAsync();
        await Assert.ThrowsAsync<CorruptionException>(async () => await silo.Encryption.RunAsync());

        async Task<byte[]> ReadAsync() => await silo.ReadSnapshotAsync((await silo.OpenAsync(Bucket)).State.Snapshot!);
    }

    private string DatabaseName => new NpgsqlConnectionStringBuilder(_database).Database!;

    /// <summary>Rotates in a new silo, which cannot read rows with a key that was dropped earlier.</summary>
    private async Task RotateAsync()
    {
        await using var silo = await StartAsync(Keys);
        await silo.Encryption.AddKeyAsync();
        Assert.True((await silo.Encryption.RunAsync()).IsComplete);
    }

    private Task<StorageProcess> StartAsync(MasterKeys? keys) => PostgresProcess.StartAsync(_database, keys: keys);

    private async Task<StorageProcess> StartWithDataAsync(MasterKeys? keys)
    {
        _database = await fixture.Server.CreateStoreAsync();
        var silo = await StartAsync(keys);
        await silo.AppendAsync((await silo.OpenAsync(Bucket)).Log, Entries(1, 3));
        await silo.TakeSnapshotAsync(Bucket, new Revision(1), At(1, term: 1), Content);
        return silo;
    }

    private Task<object?> ExecuteAsync(string statement) => fixture.Server.ExecuteAsync(DatabaseName, statement);

    private async Task<NpgsqlConnection> BeginAsync(string statement)
    {
        var connection = new NpgsqlConnection(_database + ";Pooling=false");
        await connection.OpenAsync();
        await PostgresSchema.ExecuteAsync(connection, $"BEGIN; {statement}", CancellationToken.None);
        return connection;
    }

    private Task WaitForBlockedAsync(long statements) => Polling.UntilAsync(async () =>
        (long?)await ExecuteAsync("SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'") == statements);
}
