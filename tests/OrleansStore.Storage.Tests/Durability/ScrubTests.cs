using Npgsql;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using OrleansStore.Storage.Databases;
using OrleansStore.Storage.Testing;
using OrleansStore.Storage.Testing.Postgres;
using OrleansStore.Storage.Tests.Postgres;

namespace OrleansStore.Storage.Tests.Durability;

/// <summary>A scrub of an open storage finds what the next start or activation would fail at, and nothing else.</summary>
[Collection(PostgresCollection.Name)]
public sealed class ScrubTests(PostgresFixture fixture)
{
    private static readonly BucketId Bucket = new(1);

    [Fact, Trait("Category", "Durability")]
    public void Folder_NamesTheFile_WhateverByteIsFlipped()
    {
        var host = StorageHost.Open(SmallFolder.Build(isClosed: true, isSealed: true), SmallFolder.Options);
        var files = host.Disk.Files().Where(static file => Path.GetExtension(file.Path) is ".wal" or ".snap").ToArray();
        Assert.Equal(3, files.Length);
        foreach (var (path, bytes) in files)
        {
            for (var offset = 0L; offset < bytes; offset++)
            {
                host.Disk.FlipBit(path, (8 * offset) + (offset % 8));
                Assert.Equal(path, Assert.Throws<CorruptionException>(() => Scrub(host)).File);
                host.Disk.FlipBit(path, (8 * offset) + (offset % 8));
            }
        }

        Scrub(host);
        host.Pump.Run(() => host.Disk.DeleteAsync(files[0].Path));
        Assert.Equal(files[0].Path, Assert.Throws<CorruptionException>(() => Scrub(host)).File);
    }

    [Fact, Trait("Category", "Durability")]
    public void Folder_ReportsNothing_WhenItsFilesAreReplacedDuringThePass()
    {
        var host = StorageHost.Open(SmallFolder.Build(isClosed: true, isSealed: true, batches: 60), SmallFolder.Options);
        var (log, before) = (host.OpenReplica(Bucket).Log, host.Disk.Files().Count);
        var resume = new TaskCompletionSource();
        var pass = host.Storage.Scrub.RunAsync(_ => new ValueTask(resume.Task));
        var metadata = MetadataAt(60);
        host.TakeSnapshot(Bucket, new Revision(60), metadata, new Prng(1).NextBytes(200));
        host.Append(log, new LogAppend { CompactedTo = metadata.LastEntry });
        host.Idle();
        Assert.True(host.Disk.Files().Count < before);

        resume.SetResult();
        host.Pump.Run(async () => await pass);
    }

    [PostgresFact, Trait("Category", "Integration")]
    public async Task Database_FindsChangedAndMissingRows()
    {
        string[] damages =
        [
            "UPDATE orleansstore.log_entry SET data = set_bit(data, 3, 1 - get_bit(data, 3)) WHERE index = 3",
            "DELETE FROM orleansstore.log_entry WHERE index = 4",
            "UPDATE orleansstore.snapshot_chunk SET data = set_bit(data, 8000, 1 - get_bit(data, 8000))",
            "DELETE FROM orleansstore.snapshot_chunk WHERE octet_length(data) < 65536",
        ];
        foreach (var damage in damages)
        {
            var database = await fixture.Server.CreateStoreAsync();
            await using var process = await PostgresProcess.StartAsync(database);
            var entries = Enumerable.Range(1, 4).Select(static i => new Entry(new Term(1), new LogIndex((ulong)i), EntryType.Normal, new byte[100])).ToArray();
            await process.AppendAsync((await process.OpenAsync(Bucket)).Log, new LogAppend { Entries = entries });
            await process.TakeSnapshotAsync(Bucket, new Revision(1), MetadataAt(1), new byte[100_000]);
            var scrub = ((DatabaseReplicaStorage)process.Storage).Scrub;
            await scrub.RunAsync(static _ => true, static _ => default, default);

            await using var source = NpgsqlDataSource.Create(database);
            await using var command = source.CreateCommand(damage);
            Assert.True(await command.ExecuteNonQueryAsync() > 0);

            await scrub.RunAsync(static bucket => bucket != Bucket, static _ => default, default);
            await Assert.ThrowsAsync<CorruptionException>(() => scrub.RunAsync(static _ => true, static _ => default, default));
        }
    }

    private static SnapshotMetadata MetadataAt(ulong index) => new(new LogIndex(index), new Term(1), GroupConfig.Create([ReplicaId.Create(1, 1)]));

    private static void Scrub(StorageHost host) => host.Pump.Run(async () => await host.Storage.Scrub.RunAsync(static _ => default));
}
