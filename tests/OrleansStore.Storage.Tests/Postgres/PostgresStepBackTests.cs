using Npgsql;
using OrleansStore.Storage.Databases;
using OrleansStore.Storage.Postgres;
using OrleansStore.Storage.Testing;
using OrleansStore.Storage.Testing.Postgres;
using OrleansStore.Storage.Tests.Contract;
using static OrleansStore.Storage.Tests.Postgres.Polling;

namespace OrleansStore.Storage.Tests.Postgres;

/// <summary>Databases that lack what they had confirmed.</summary>
[Collection(PostgresCollection.Name)]
public sealed class PostgresStepBackTests(PostgresFixture fixture)
{
    private static readonly BucketId Bucket = new(1);
    private static readonly byte[] History = [1, 2, 3];
    private static readonly DatabaseOptions Short = new() { Owner = "a test", ClaimDuration = TimeSpan.FromSeconds(1), IsExclusive = true };

    [PostgresFact, Trait("Category", "Integration")]
    public async Task Copy_IsDoubted_UntilItIsCleared_AndTheOriginalIsNot()
    {
        var database = new NpgsqlConnectionStringBuilder(await fixture.Server.CreateStoreAsync());
        await using (await PostgresProcess.StartAsync(database.ConnectionString, Short))
        {
            // Now it holds a store.
        }

        await ReopenAsync(database, null);
        var original = database.Database!;
        await fixture.Server.ExecuteAsync("postgres", $"CREATE DATABASE {original}_copy TEMPLATE {original}");
        await ReopenAsync(database, null);
        database.Database = original + "_copy";
        await ReopenAsync(database, "it is a copy");
        await ReopenAsync(database, "it is a copy", clears: true);
        await ReopenAsync(database, null);
    }

    [PostgresFact, Trait("Category", "Integration")]
    public async Task Database_Opens_WhenTheServerRefusesItsWalFunctions()
    {
        // Object not in prerequisite state (Amazon Aurora), feature not supported, insufficient privilege, undefined function.
        foreach (var state in (string[])["55000", "0A000", "42501", "42883"])
        {
            var database = await fixture.Server.CreateStoreAsync();
            var name = new NpgsqlConnectionStringBuilder(database).Database!;
            await fixture.Server.ExecuteAsync(name, $"""
                CREATE FUNCTION public.pg_current_wal_insert_lsn() RETURNS pg_lsn LANGUAGE plpgsql
                    AS $$ BEGIN RAISE EXCEPTION 'not available' USING ERRCODE = '{state}'; END $$;
                ALTER DATABASE {name} SET search_path = public, pg_catalog
                """);

            await using var home = await PostgresProcess.OpenHomeAsync(database, Short);
            var origin = (await home.Environment.Database.ReadOriginAsync(CancellationToken.None))!.Value;

            Assert.Equal(DatabaseOrigin.Unknown, origin.Timeline);
            Assert.NotEqual(DatabaseOrigin.Unknown, origin.System);
        }
    }

    [PostgresFact, Trait("Category", "Integration")]
    public async Task Acceptance_HoldsUntilTheNextHistory_AndNotForACopy()
    {
        var database = new NpgsqlConnectionStringBuilder(await fixture.Server.CreateStoreAsync());
        var empty = await Assert.ThrowsAsync<StoreException>(() => AcceptAsync(database));
        Assert.Contains("holds no store", empty.Message, StringComparison.Ordinal);
        await (await PostgresProcess.StartAsync(database.ConnectionString, Short)).DisposeAsync();
        await ReopenAsync(database, null);

        Assert.Equal(new PostgresAcceptance(StorageHost.Identity.Datacenter, null), await AcceptAsync(database));

        var copy = new NpgsqlConnectionStringBuilder(database.ConnectionString) { Database = database.Database + "_copy" };
        await fixture.Server.ExecuteAsync("postgres", $"CREATE DATABASE {copy.Database} TEMPLATE {database.Database}");
        await using (var copied = await PostgresProcess.OpenHomeAsync(copy.ConnectionString, Short))
        {
            Assert.False(await copied.IsAcceptedAsync());
            Assert.NotNull(copied.Doubt);
        }

        await using var home = await PostgresProcess.OpenHomeAsync(database.ConnectionString, Short);
        Assert.True(await home.IsAcceptedAsync());
        Assert.Equal(History, await home.ReadHistoryAsync());
        await home.WriteHistoryAsync(History, isOutdated: false);
        Assert.False(await home.IsAcceptedAsync());
    }

    [PostgresFact, Trait("Category", "Slow")]
    public async Task Acceptance_IsRefused_WhileASiloRuns()
    {
        var database = new NpgsqlConnectionStringBuilder(await fixture.Server.CreateStoreAsync());
        var shared = new DatabaseOptions { Owner = "a running silo", ClaimDuration = TimeSpan.FromMinutes(1) };
        await using var process = await PostgresProcess.StartAsync(database.ConnectionString, shared);

        var refusal = await Assert.ThrowsAsync<StoreException>(() => AcceptAsync(database));

        Assert.Equal(ErrorCode.DataFolderInUse, refusal.Code);
        Assert.Contains("a running silo", refusal.Message, StringComparison.Ordinal);
    }

    [PostgresFact, Trait("Category", "Integration")]
    public async Task Storage_Fails_WhenTheServerLacksItsLastFlush()
    {
        var database = await fixture.Server.CreateStoreAsync();
        await using var process = await PostgresProcess.StartAsync(database, Short);
        var opened = await process.OpenAsync(Bucket);
        await process.AppendAsync(opened.Log, StorageContract.Entries(1, 1));
        await process.AppendAsync(opened.Log, StorageContract.Entries(2, 1));

        // What a standby that lagged has.
        await fixture.Server.ExecuteAsync(new NpgsqlConnectionStringBuilder(database).Database!, "UPDATE orleansstore.replica SET last_flush = last_flush - 1");

        await UntilAsync(() => process.Storage.Failure is not null);
        Assert.Equal(ErrorCode.DataOutdated, process.Storage.Failure!.Code);
        Assert.False(opened.Claim.IsHeldAt(new MonotonicTime(TimeProvider.System.GetElapsedTime(0).Ticks)));
    }

    [PostgresFact, Trait("Category", "Integration")]
    public async Task IdleStorage_Fails_WhenTheServerIsRestoredToATimeBeforeItsStart()
    {
        var database = new NpgsqlConnectionStringBuilder(await fixture.Server.CreateStoreAsync());
        await fixture.Server.ExecuteAsync(database.Database!, $"{ReportTimeline(1)}; ALTER DATABASE {database.Database} SET search_path = public, pg_catalog");
        await (await PostgresProcess.StartAsync(database.ConnectionString, Short)).DisposeAsync();
        await ReopenAsync(database, null);
        await using var process = await PostgresProcess.StartAsync(database.ConnectionString, Short);

        await fixture.Server.ExecuteAsync(database.Database!, $"{ReportTimeline(2)}; DELETE FROM orleansstore.claim");

        await UntilAsync(() => process.Storage.Failure is not null);
        Assert.Equal(ErrorCode.DataOutdated, process.Storage.Failure!.Code);
        Assert.Contains("from timeline 1 to 2", process.Storage.Failure.Message, StringComparison.Ordinal);

        static string ReportTimeline(int timeline) =>
            $"CREATE OR REPLACE FUNCTION public.pg_walfile_name(pg_lsn) RETURNS text LANGUAGE sql AS $$ SELECT '{timeline:X8}0000000000000001' $$";
    }

    [PostgresFact, Trait("Category", "Integration")]
    public async Task Wipe_LeavesAnEmptyDatabase_InWhichEpochsGoOn()
    {
        var database = await fixture.Server.CreateStoreAsync();
        await using (var process = await PostgresProcess.StartAsync(database, Short))
        {
            await process.AppendAsync((await process.OpenAsync(Bucket)).Log, StorageContract.Entries(1, 3));
        }

        var shared = new DatabaseOptions { Owner = "a test" };
        await using (var home = await PostgresProcess.OpenHomeAsync(database, shared))
        {
            Assert.NotNull(await home.TryHoldLinksAsync(CancellationToken.None));
            await using (var other = await PostgresProcess.StartAsync(database, shared))
            {
                await other.OpenAsync(Bucket);
                Assert.Equal(ErrorCode.DataFolderInUse, (await Assert.ThrowsAsync<StoreException>(() => home.WipeAsync().AsTask())).Code);
                Assert.NotNull(home.Identity);
            }

            await home.WipeAsync(History);
            Assert.Equal(History, await home.ReadRecordAsync());
            Assert.Null(home.Identity);
            Assert.Null(await home.ReadHistoryAsync());
        }

        await using var after = await PostgresProcess.StartAsync(database, Short);
        var opened = await after.OpenAsync(Bucket);
        Assert.Empty(opened.State.Entries);
        Assert.Equal(4UL, opened.Log.Writer.Value);
    }

    // transaction_timeout of PostgreSQL 17, a prepared statement that a pooler has lost, and a limit of the server.
    [PostgresFact, Trait("Category", "Integration")]
    public async Task Storage_GoesOn_AfterErrorsThatPass()
    {
        foreach (var state in new[] { "25P04", "26000", "54000" })
        {
            var database = await fixture.Server.CreateStoreAsync();
            var name = new NpgsqlConnectionStringBuilder(database).Database!;
            await using var process = await PostgresProcess.StartAsync(database);
            var log = (await process.OpenAsync(Bucket)).Log;
            await fixture.Server.ExecuteAsync(name, $"""
                CREATE FUNCTION orleansstore.fail() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE EXCEPTION 'no' USING ERRCODE = '{state}'; END $$;
                CREATE TRIGGER fail BEFORE INSERT ON orleansstore.log_entry FOR EACH ROW EXECUTE FUNCTION orleansstore.fail()
                """);
            Assert.Equal(AppendStatus.Queued, log.TryAppend(StorageContract.Entries(1, 1), 1));
            await UntilAsync(() =>
            {
                Assert.Null(process.Storage.Failure);
                return process.Storage.Impediment is not null;
            });
            await fixture.Server.ExecuteAsync(name, "DROP TRIGGER fail ON orleansstore.log_entry");

            Assert.Null((await process.Completions.WaitAsync(log.Writer, 1)).Failure);
        }
    }

    private static Task<PostgresAcceptance> AcceptAsync(NpgsqlConnectionStringBuilder database) =>
        PostgresAcceptance.RecordAsync(database.ConnectionString, TimeProvider.System, new SplitMix64(1), CancellationToken.None);

    private static async Task ReopenAsync(NpgsqlConnectionStringBuilder database, string? doubt, bool clears = false)
    {
        await using var home = await PostgresProcess.OpenHomeAsync(database.ConnectionString, Short);
        Assert.Equal(doubt is null, home.Doubt is null);
        Assert.Contains(doubt ?? string.Empty, home.Doubt ?? string.Empty, StringComparison.Ordinal);
        if (clears)
        {
            home.ClearDoubt();
        }

        await home.WriteHistoryAsync(History, isOutdated: false);
        Assert.Equal(History, await home.ReadHistoryAsync());
    }
}
