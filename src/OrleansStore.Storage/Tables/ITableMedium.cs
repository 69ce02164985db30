using OrleansStore.Consensus;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Tables.Format;

namespace OrleansStore.Storage.Tables;

/// <summary>Stores the bytes of tables, in files or in a database. Safe for concurrent use. Changes that fail throw <see cref="StoreException"/>.</summary>
internal interface ITableMedium
{
    /// <summary>Names the place of a bucket's tables in messages.</summary>
    string LocationOf(BucketId bucket);

    IBlockingFile Open(TableName name);

    /// <summary>Starts a table, if there is space for it.</summary>
    ValueTask<ITableOutput> CreateAsync(TableName name, long expectedBytes, SpaceUse use);

    /// <summary>Deletes a table if it exists. A crash may bring it back.</summary>
    ValueTask DeleteAsync(TableName name);

    /// <summary>Sets aside enough space to merge the largest bucket, and measures the space for new tables.</summary>
    ValueTask<TableSpace> ReserveAsync(long largestBucketBytes);

    /// <summary>Starts a snapshot with a mark. The medium reports its commit to the <see cref="TableCatalog"/>.</summary>
    ValueTask<ISnapshotWriter> CreateSnapshotAsync(BucketId bucket, Revision revision, SnapshotMetadata metadata, ulong mark, long expectedBytes, SpaceUse use);
}

/// <summary>A table that is being written. Disposing of it before the commit discards it.</summary>
internal interface ITableOutput : IAsyncDisposable
{
    ValueTask AppendAsync(ReadOnlyMemory<byte> bytes);

    /// <summary>Makes the whole table durable under its name, atomically.</summary>
    ValueTask CommitAsync();
}

/// <summary>The space for merges.</summary>
/// <param name="RoomBytes">The size of the largest table that may be written now.</param>
/// <param name="IsShort">Whether the storage refuses puts for lack of space.</param>
internal readonly record struct TableSpace(long RoomBytes, bool IsShort)
{
    public static TableSpace Unlimited => new(long.MaxValue, IsShort: false);
}
