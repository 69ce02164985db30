using System.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Npgsql;
using OrleansStore.Files.Disks;
using OrleansStore.Files.Tests.Blocks;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Postgres;
using OrleansStore.Storage.Testing.Postgres;
using static OrleansStore.Files.Tests.Disks.DiskContract;

namespace OrleansStore.Files.Tests.Disks;

[Trait("Category", "Slow")]
public sealed class DatabaseDiskTests(DatabaseDiskTests.Fixture fixture) : IClassFixture<DatabaseDiskTests.Fixture>, IAsyncLifetime
{
    private static readonly CancellationToken None = CancellationToken.None;

    private readonly List<PostgresConnections> _connections = [];

    private PostgresServer Server => fixture.Server!;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_connections.Select(static each => each.DisposeAsync().AsTask()));

    [PostgresFact]
    public async Task Disk_KeepsTheContract_AndCountsItsBytesExactly()
    {
        var database = await Server.CreateStoreAsync();
        await using var disk = await OpenAsync(database);
        foreach (var check in (Func<IDisk, Task>[])[StoresReadsAndDropsAsync, MovesADamagedCopyAsItIsAsync, ListsAndSetsAsideAsync])
        {
            await check(disk);
            await disk.DropKeyspaceAsync(KeyspaceId.Default, None);
        }

        var report = disk.Report();
        Assert.Equal(await ExecuteAsync(database, "SELECT sum(octet_length(data)) FROM orleansstore.block_chunk"), report.CapacityBytes - report.FreeBytes);
    }

    [PostgresFact]
    public async Task Silos_ShareOneDisk_WithOneRateAndOneCapacity()
    {
        var database = await Server.CreateStoreAsync();
        var options = new DatabaseDiskOptions { BytesPerSecond = 2_000_000, CapacityBytes = 3_100_000 };
        var silos = await Task.WhenAll(OpenAsync(database, options, seed: 1), OpenAsync(database, options, seed: 2));
        await using var first = silos[0];
        await using var second = silos[1];
        using var pool = NewPool();
        using var block = TestBlocks.Encode(pool, TestBlocks.Noise(200_000));
        Assert.Equal(first.Id, second.Id);

        // Each silo may run one write ahead, so 14 writes take the time of 12. With a rate for each silo they would take that of 6.
        var clock = Stopwatch.StartNew();
        await Task.WhenAll(Enumerable.Range(0, 14).Select(copy => silos[copy % 2].StoreAsync(NameOf((ulong)copy), block, None).AsTask()));
        Assert.True(clock.Elapsed > TimeSpan.FromSeconds(1), $"took {clock.Elapsed}");

        await second.StoreAsync(NameOf(14), block, None);
        Assert.Equal(ErrorCode.DiskFull, Assert.Throws<StoreException>(() => second.BeginCopy(NameOf(15), block.Shape)).Code);
        Assert.Equal("++++", await second.CheckFramesAsync(NameOf(0), block.Shape));
    }

    [PostgresFact]
    public async Task Damage_IsFound_AndSparesTheOtherFrames()
    {
        var database = await Server.CreateStoreAsync();
        await using var disk = await OpenAsync(database);
        using var pool = NewPool();
        using var block = TestBlocks.Encode(pool, TestBlocks.Noise(20 * TestBlocks.Frame));
        await disk.StoreAsync(NameOf(1), block, None);
        await Assert.ThrowsAsync<StoreException>(async () => await disk.StoreAsync(NameOf(1), block, None));
        Assert.Equal(CopyCondition.Intact, await disk.VerifyAsync(NameOf(1), block.Shape, None));

        await ExecuteAsync(database, """
            UPDATE orleansstore.block_chunk SET data = set_byte(data, 99, get_byte(data, 99) # 1) WHERE frame = 15;
            UPDATE orleansstore.block_chunk SET data = data || data WHERE frame = 17;
            DELETE FROM orleansstore.block_chunk WHERE frame = 19
            """);

        Assert.Equal("+-+-+-", await disk.CheckFramesAsync(NameOf(1), block.Shape, first: 14));
        Assert.Equal("-", await disk.CheckFramesAsync(NameOf(1), block.Shape, first: 19));
        Assert.Equal(CopyCondition.Damaged, await disk.VerifyAsync(NameOf(1), block.Shape, None));
    }

    [PostgresFact]
    public async Task ReleasedSchema_GainsTheTables_AndKeepsItsVersion()
    {
        var owner = await Server.CreateEmptyAsync();
        var database = Server.ConnectionString(new NpgsqlConnectionStringBuilder(owner).Database!, "store_runtime");
        await ExecuteAsync(owner, PostgresSchema.ReadScript("0001-initial.sql"));
        await ExecuteAsync(owner, PostgresSchema.ReadScript("0002-link-holder.sql"));
        Assert.Null(await DatabaseDisk.OpenAsync(Connect(database), isWanted: false, new(), EnvironmentOf(new LocalFileSystem()), None));
        Assert.Contains("ostore schema apply", (await Assert.ThrowsAsync<StoreException>(() => OpenAsync(database))).Message, StringComparison.Ordinal);

        await PostgresSchema.ApplyAsync(owner, None);
        await ExecuteAsync(owner, PostgresSchema.ReadScript("blocks.sql"));

        // The previous release refuses any other version, so this is what allows a rollback.
        Assert.Equal(2, await PostgresSchema.ReadVersionAsync(owner, None));
        await using var disk = await OpenAsync(database);
        await StoresReadsAndDropsAsync(disk);
        await using var kept = await DatabaseDisk.OpenAsync(Connect(database), isWanted: false, new(), EnvironmentOf(new LocalFileSystem()), None);
        Assert.Equal(disk.Id, kept?.Id);
        var foreign = await Assert.ThrowsAsync<StoreException>(async () =>
            await DatabaseDisk.OpenAsync(Connect(database), true, new(), EnvironmentOf(new LocalFileSystem()) with { Store = new StoreId(9) }, None));
        Assert.Equal(ErrorCode.IdentityMismatch, foreign.Code);
    }

    [PostgresFact]
    public async Task AnsweredCopy_SurvivesACrashOfTheServer_AndTheDiskRecovers()
    {
        var database = await Server.CreateStoreAsync();
        await ExecuteAsync(database, $"ALTER DATABASE {new NpgsqlConnectionStringBuilder(database).Database} SET synchronous_commit = off");
        var time = new FakeTimeProvider();
        var environment = EnvironmentOf(new LocalFileSystem()) with { Time = time };
        await using var disk = (await DatabaseDisk.OpenAsync(Connect(database), isWanted: true, new(), environment, None))!;
        using var pool = NewPool();
        using var block = TestBlocks.Encode(pool, TestBlocks.Noise(5000));
        await disk.StoreAsync(NameOf(1), block, None);

        await Server.StopImmediatelyAsync();
        try
        {
            time.Advance(TimeSpan.FromMinutes(1));
            await disk.MeasureAsync(None);
            await Assert.ThrowsAsync<StoreException>(async () => await disk.VerifyAsync(NameOf(1), block.Shape, None));
            Assert.True(disk.Report() is { AcceptsCopies: false, HasFailed: false });
        }
        finally
        {
            await Server.StartAgainAsync();
        }

        await disk.MeasureAsync(None);
        Assert.True(disk.Report().AcceptsCopies);
        Assert.Equal(CopyCondition.Intact, await disk.VerifyAsync(NameOf(1), block.Shape, None));
    }

    private async Task<DatabaseDisk> OpenAsync(string database, DatabaseDiskOptions? options = null, ulong seed = 1) =>
        (await DatabaseDisk.OpenAsync(Connect(database), isWanted: true, options ?? new(), EnvironmentOf(new LocalFileSystem(), seed), None))!;

    private PostgresPool Connect(string database)
    {
        _connections.Add(new(new() { ConnectionString = database, Database = new() { Owner = "a test" } }, new FakeTimeProvider(), NullLogger.Instance));
        return _connections[^1].Blocks;
    }

    private Task<object?> ExecuteAsync(string database, string statement) =>
        Server.ExecuteAsync(new NpgsqlConnectionStringBuilder(database).Database!, statement);

    public sealed class Fixture : IAsyncLifetime
    {
        public PostgresServer? Server { get; private set; }

        public async Task InitializeAsync() => Server = PostgresBinaries.Absence is null ? await PostgresServer.StartAsync() : null;

        public Task DisposeAsync() => Server?.DisposeAsync().AsTask() ?? Task.CompletedTask;
    }
}
