using OrleansStore.Datacenters.Blocks;
using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping;
using OrleansStore.Files.Keeping.Checks;
using OrleansStore.Files.Keeping.Requests;
using OrleansStore.Files.Records;

namespace OrleansStore.Files.Tests.Keeping;

/// <summary>Starts clusters whose keepers work within seconds, and looks at their records and disks.</summary>
internal static class KeptStore
{
    /// <summary>Two frames.</summary>
    public const int Block = 128 << 10;

    public static readonly KeepingOptions Times = new()
    {
        AbsenceTime = TimeSpan.FromSeconds(15),
        ShortAbsenceTime = TimeSpan.FromSeconds(2),
        LateCopyWait = TimeSpan.FromSeconds(1),
        YoungBlockAge = TimeSpan.FromSeconds(3),
        TickInterval = TimeSpan.FromMilliseconds(250),
        RefreshInterval = TimeSpan.FromMilliseconds(500),
        RetryInterval = TimeSpan.FromSeconds(1),
        DefaultHistory = TimeSpan.FromSeconds(4),
        CopyDeadline = TimeSpan.FromSeconds(8),
    };

    public static BlockOptions OptionsFor(int disks = 1, KeepingOptions? times = null) => new()
    {
        Directories = disks == 1 ? [] : [.. Enumerable.Range(1, disks).Select(static disk => $"/data/disk{disk}")],
        Requests = new FileRequestOptions { BlockBytes = Block, CopyDeadline = Times.CopyDeadline },
        Keeping = times ?? Times,
        Upkeep = new() { DrainSweepInterval = TimeSpan.FromSeconds(2), CheckInterval = TimeSpan.FromMilliseconds(500) },
    };

    public static VirtualCluster Start(int datacenters = 3, int disks = 1, KeepingOptions? times = null, bool sweepsOften = false)
    {
        var options = OptionsFor(disks, times) with { SweepInterval = sweepsOften ? TimeSpan.FromSeconds(2) : TimeSpan.FromDays(1) };
        var cluster = new VirtualCluster(new ClusterSettings { Datacenters = datacenters, BucketCount = 4, Blocks = options });
        cluster.AwaitDisks();
        return cluster;
    }

    public static byte[] Bytes(int length) => ClusterCalls.RandomBytes(length, (ulong)length);

    public static T WithRecords<T>(this VirtualCluster cluster, Func<FileRecords, Task<T>> work, string keyspace = "default")
    {
        var through = cluster.Running.First();
        return cluster.Run(through, async () =>
            await work(new FileRecords(await cluster[through].Files.Router.Directory.OpenAsync(keyspace, CancellationToken.None), TimeSpan.FromSeconds(10))));
    }

    public static List<StoreRecord> RecordsOf(this VirtualCluster cluster, ContentKind kind, string keyspace = "default") => cluster.WithRecords(
        async records => await records.ScanAsync(new StoreKey(NamespaceId.Contents, new[] { (byte)kind }), CancellationToken.None).ToListAsync(), keyspace);

    public static void Write(this VirtualCluster cluster, Operation operation) =>
        cluster.WithRecords(async records => await records.WriteAsync(Transaction.Of(operation), CancellationToken.None));

    public static List<BlockCopy> CopiesOf(this VirtualCluster cluster, string path, string? keyspace = null) =>
        [.. cluster.BlocksOf(cluster.Running.First(), path, keyspace).SelectMany(static block => block.Record.Copies)];

    /// <summary>Describes where the blocks are, such as <c>1 2 3!</c>. Blocks that differ are separated by commas.</summary>
    public static string Places(this VirtualCluster cluster, string keyspace = "default") => string.Join(", ", cluster.RecordsOf(ContentKind.Block, keyspace)
        .Select(static record => string.Join(' ',
            BlockRecord.Decode(record.Value).Copies.Select(static copy => $"{copy.Datacenter.Value}{(copy.IsDamaged ? "!" : "")}").Order()))
        .Distinct().Order());

    /// <summary>Counts the block records, the other records that keepers remove, the named copies without a file, and the files that no record names.</summary>
    public static (int Blocks, int Others, int Missing, int Stray) Stock(this VirtualCluster cluster)
    {
        var blocks = cluster.RecordsOf(ContentKind.Block);
        var named = blocks.SelectMany(static block => BlockRecord.Decode(block.Value).Copies).Select(static copy => $"{copy.Id}").ToList();
        var files = cluster.Numbers.SelectMany(cluster.CopyFilesOf).Select(static path => Path.GetFileName(path).Split('.', 2)[1]).ToList();
        var others = new[] { ContentKind.Trash, ContentKind.Part, ContentKind.Leftover }.Sum(kind => cluster.RecordsOf(kind).Count);
        return (blocks.Count, others, named.Except(files).Count(), files.Except(named).Count());
    }

    public static DiskListing Disks(this VirtualCluster cluster)
    {
        var listing = cluster.Execute(cluster.Running.First(), new ListDisksRequest());
        return listing with { Disks = listing.Disks.RemoveAll(static disk => disk.IsHistory) };
    }

    public static FileCheckReport Check(this VirtualCluster cluster, bool readsCopies = true)
    {
        FileCheckReport? report = null;
        while (report is not { IsDone: true })
        {
            report = cluster.Execute(cluster.Running.First(), new CheckFilesRequest(readsCopies, report?.Id));
        }

        return report;
    }

    public static string Warnings(this VirtualCluster cluster, int number) =>
        string.Join(' ', cluster[number].Store.Readiness.Reasons.Select(static reason => reason.Code)
            .Where(static code => code.StartsWith("files", StringComparison.Ordinal)));

    /// <summary>Lets up to a minute pass until a value is as expected. Reading the value may let time pass too.</summary>
    public static void Await<T>(this VirtualCluster cluster, T expected, Func<T> read)
    {
        for (var end = cluster.Now + TimeSpan.FromMinutes(1); !EqualityComparer<T>.Default.Equals(expected, read()) && cluster.Now < end;)
        {
            cluster.World.RunFor(TimeSpan.FromMilliseconds(250));
        }

        Assert.Equal(expected, read());
    }
}
