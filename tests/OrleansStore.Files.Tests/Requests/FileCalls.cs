using OrleansStore.Datacenters.Blocks;
using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Files.Sweeping;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Status;

namespace OrleansStore.Files.Tests.Requests;

/// <summary>Executes file requests on three datacenters in virtual time, in a keyspace with small blocks and the shortest history.</summary>
internal sealed class FileCalls : IDisposable
{
    public const string Keyspace = "short";
    public const int Block = 16 << 10;

    public static readonly TimeSpan History = KeyspacePolicy.MinHistory;
    public static readonly TimeSpan PutTimeToLive = TimeSpan.FromSeconds(8);
    public static readonly TimeSpan CopyDeadline = TimeSpan.FromSeconds(5);

    private readonly VirtualCluster _cluster = new(new ClusterSettings
    {
        Blocks = new BlockOptions
        {
            Requests = new FileRequestOptions { BlockBytes = Block, PutTimeToLive = PutTimeToLive, CopyDeadline = CopyDeadline },
            Upkeep = new UpkeepOptions { SweepInterval = TimeSpan.FromSeconds(20) },
        },
    });

    public FileCalls() => _cluster.PutKeyspace(new KeyspaceWish(Keyspace) { Buckets = 4, Policy = new KeyspacePolicy { History = History } });

    /// <summary>The clock of the first datacenter.</summary>
    public TimeProvider Time => _cluster.ProcessOf(1).Time;

    /// <summary>Returns bytes that depend only on their number.</summary>
    public static byte[] Bytes(int size) => ClusterCalls.RandomBytes(size, (ulong)size);

    public static FileBody BodyOf(byte[] bytes) => new(new MemoryStream(bytes)) { Length = bytes.Length };

    public static PutFileRequest PutOf(string path, byte[] bytes, FileTerms? terms = null) =>
        new(path, BodyOf(bytes), FileDescription.None, terms ?? FileTerms.None);

    public Task<T> Start<T>(StoreRequest<T> request, int through = 1) => _cluster.Begin(through, () => _cluster.ExecuteAsync(through, request, Keyspace));

    public T Finish<T>(Task<T> task) => _cluster.Finish(task);

    public ErrorCode EndOf<T>(Task<T> task) => Assert.Throws<StoreException>(() => Finish(task)).Code;

    public T Run<T>(StoreRequest<T> request, int through = 1) => Finish(Start(request, through));

    public ErrorCode Refuse<T>(StoreRequest<T> request) => EndOf(Start(request));

    public FileWriteResult Put(string path, byte[] bytes, FileTerms? terms = null) => Run(PutOf(path, bytes, terms));

    public StoreFileInfo? Info(string path)
    {
        using var file = Run(new OpenFileRequest(path));
        return file?.Info;
    }

    public byte[] Read(string path, int through = 1, (int Offset, int Length)? range = null, Revision? version = null) =>
        ReadAndClose(Run(new OpenFileRequest(path, version: version), through)!, through, range);

    public byte[] ReadAndClose(OpenedFile file, int through = 1, (int Offset, int Length)? range = null) => _cluster.Run(through, async () =>
    {
        using (file)
        {
            return await file.ReadBytesAsync(range?.Offset ?? 0, range?.Length ?? file.Info.Size);
        }
    });

    /// <summary>Counts the records of one kind.</summary>
    public int Count(ContentKind kind) => _cluster.Run(2, async () =>
    {
        var store = await _cluster[2].Store.OpenKeyspaceAsync(Keyspace, CancellationToken.None);
        var scan = new ScanRequest(NamespaceId.Contents, new[] { (byte)kind }, limit: ScanRequest.MaxLimit);
        var page = await store.ScanAsync(scan, new RequestContext(TimeSpan.FromSeconds(10), InternalPrincipal.Store), CancellationToken.None);
        Assert.Equal(ReadStatus.Found, page.Status);
        return page.Records.Length;
    });

    /// <summary>Runs until the trash is empty, and the records and each disk hold exactly a number of blocks.</summary>
    public void AwaitOnlyLiveBlocks(int blocks)
    {
        var (expected, limit) = ($"{blocks} blocks, {blocks} {blocks} {blocks} copies, 0 others", _cluster.Now + (4 * History));
        while (Describe() != expected && _cluster.Now < limit)
        {
            RunFor(TimeSpan.FromSeconds(5));
        }

        Assert.Equal(expected, Describe());

        string Describe() =>
            $"{Count(ContentKind.Block)} blocks, {string.Join(' ', _cluster.Numbers.Select(number => _cluster.CopyFilesOf(number).Count))} copies, " +
            $"{Count(ContentKind.Trash) + Count(ContentKind.Upload) + Count(ContentKind.Part)} others";
    }

    public void SetSkew(int number, TimeSpan skew)
    {
        _cluster.ProcessOf(number).Skew = skew;
        RunFor(TimeSpan.FromSeconds(10));
    }

    public void RunFor(TimeSpan span) => _cluster.World.RunFor(span);

    public void RunUntil(Func<bool> condition) => _cluster.RunUntil(condition);

    public void Dispose() => _cluster.Dispose();
}
