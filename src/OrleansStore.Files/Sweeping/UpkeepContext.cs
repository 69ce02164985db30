using Microsoft.Extensions.Logging;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Disks;

namespace OrleansStore.Files.Sweeping;

/// <summary>What the sweep and the scrub of one disk share.</summary>
internal sealed partial class UpkeepContext(IDisk disk, IBlockCatalog catalog, UpkeepOptions options, TimeProvider time, ILogger logger, UpkeepMetrics metrics)
{
    public IDisk Disk => disk;

    public IBlockCatalog Catalog => catalog;

    public UpkeepOptions Options => options;

    public TimeProvider Time => time;

    public ILogger Logger => logger;

    public UpkeepMetrics Metrics => metrics;

    public WallTime Now => new(Time.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>Whether an exception means that the disk or the records gave no usable answer.</summary>
    public static bool IsExpected(Exception exception) => exception is StoreException or InvalidDataException;

    /// <summary>Returns the keys of the block records of the shards [<paramref name="first"/>, <paramref name="end"/>).</summary>
    public static KeyRange RangeOfShards(int first, int end) => new(NamespaceId.Contents, StartOf(first), StartOf(end));

    /// <summary>Returns the name on the disk of a copy that a block record names.</summary>
    public static CopyName NameOf(KeyspaceId keyspace, StoreKey key, BlockCopy copy) =>
        new(new BlockHome(keyspace, ContentKeys.ContentOf(key.Bytes.Span)), copy.Id);

    /// <summary>Verifies a copy that a record has named, and marks it for repair if it is missing or damaged.</summary>
    public async ValueTask CheckAsync(StoreKey key, CopyName copy, BlockShape block, CancellationToken cancellationToken)
    {
        // A copy that was dropped since the record was read is missing too. Its record no longer names it, so nothing is marked or reported.
        var condition = await Disk.VerifyAsync(copy, block, cancellationToken);
        if (condition != CopyCondition.Intact && await Catalog.MarkDamagedAsync(copy.Home.Keyspace, key, copy.Id, cancellationToken))
        {
            var text = condition == CopyCondition.Missing ? "missing" : "damaged";
            Metrics.CountBadCopy(text);
            LogBadCopy(Logger, copy, copy.Home.Keyspace, Disk.State.Location, text);
        }
    }

    private static ReadOnlyMemory<byte> StartOf(int shard) =>
        shard < CopyName.ShardCount ? ContentKeys.Of(ContentKind.Block, (ushort)(shard << 8)).Bytes : new[] { (byte)(ContentKind.Block + 1) };

    [LoggerMessage(9110, LogLevel.Warning, "The copy {Copy} of keyspace {Keyspace} on the disk {Location} is {Condition}. It is marked for repair")]
    private static partial void LogBadCopy(ILogger logger, CopyName copy, KeyspaceId keyspace, string location, string condition);
}
