using OrleansStore.Consensus;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Snapshots;
using OrleansStore.Storage.Space;
using OrleansStore.Storage.Tables;
using OrleansStore.Storage.Tables.Format;

namespace OrleansStore.Storage.Folders;

/// <summary>Stores tables beside the snapshot of their bucket. The snapshot store stages them, so both share the free space and a failed sync.</summary>
internal sealed class TableFiles(IBlockingFileSystem files, FileSnapshotStore snapshots, SpaceAccount space) : ITableMedium
{
    // A sync of the log may have to wait for the dirty pages of other files. Syncing in steps bounds that wait, and paces a merge to the disk.
    private const long SyncStepBytes = 2 << 20;

    /// <summary>Hands the stored tables to a store. The snapshot store has synced their folders, so no crash can bring back an unlisted one.</summary>
    public async ValueTask StartAsync(TableStore store)
    {
        foreach (var (bucket, names) in snapshots.TakeFoundTables())
        {
            store.Attach(bucket, names, snapshots.Newest(bucket)?.TableMark ?? 0, lastNumber: 0);
        }

        snapshots.MarkCommitted += (bucket, mark) => store.Catalog.Commit(bucket, mark);
        await store.StartAsync();
    }

    public string LocationOf(BucketId bucket) => snapshots.DirectoryOf(bucket);

    public IBlockingFile Open(TableName name) => files.OpenBlocking(PathOf(name));

    public async ValueTask<ITableOutput> CreateAsync(TableName name, long expectedBytes, SpaceUse use) => new Output(
        snapshots, await snapshots.CreateStagedAsync(files, name.Bucket, PathOf(name) + SnapshotNames.TemporarySuffix, expectedBytes, use), PathOf(name));

    public ValueTask DeleteAsync(TableName name) => snapshots.DeleteTableAsync(name.Bucket, PathOf(name));

    public async ValueTask<TableSpace> ReserveAsync(long largestBucketBytes)
    {
        space.SetLargest(tablesBytes: largestBucketBytes);
        var state = await FileSnapshotStore.GuardWriteAsync(space.CheckAsync);
        return new TableSpace(space.SpaceFor(SpaceUse.Snapshot), IsShort: state != DiskSpaceState.Ample);
    }

    public ValueTask<ISnapshotWriter> CreateSnapshotAsync(
        BucketId bucket, Revision revision, SnapshotMetadata metadata, ulong mark, long expectedBytes, SpaceUse use) =>
        snapshots.CreateAsync(bucket, revision, metadata, mark, expectedBytes, use);

    private string PathOf(TableName name) => FilePath.Join(LocationOf(name.Bucket), name.FileName);

    private sealed class Output(FileSnapshotStore staging, IFile file, string path) : ITableOutput
    {
        private long _length;
        private long _syncedLength;
        private bool _isCommitted;

        public async ValueTask AppendAsync(ReadOnlyMemory<byte> bytes)
        {
            if (_length - _syncedLength >= SyncStepBytes)
            {
                await staging.SyncAsync(file);
                _syncedLength = _length;
            }

            await staging.WriteAsync(file, _length, bytes);
            _length += bytes.Length;
        }

        public async ValueTask CommitAsync()
        {
            await staging.MakeDurableAsync(file, path);
            _isCommitted = true;
        }

        public ValueTask DisposeAsync() => _isCommitted ? default : staging.DiscardAsync(file);
    }
}
