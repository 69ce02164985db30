using System.Runtime.InteropServices;
using System.Security.Claims;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Files.Transfer;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Status;

namespace OrleansStore.Embedded.Testing;

/// <summary>The calls that tests make to a <see cref="VirtualCluster"/>. Those that do not end in Async let time pass until they are done.</summary>
internal static class ClusterCalls
{
    public static RequestContext Context => new(TimeSpan.FromSeconds(10), new ClaimsPrincipal());

    /// <summary>Returns bytes that cannot be compressed.</summary>
    public static byte[] RandomBytes(int length, ulong seed = 1)
    {
        var (words, random) = (new ulong[(length / sizeof(ulong)) + 1], new SplitMix64(seed));
        for (var i = 0; i < words.Length; i++)
        {
            words[i] = random.NextUInt64();
        }

        return MemoryMarshal.AsBytes(words.AsSpan())[..length].ToArray();
    }

    /// <summary>Executes a request. The caller runs in the process of that datacenter.</summary>
    public static async Task<T> ExecuteAsync<T>(this VirtualCluster cluster, int through, StoreRequest<T> request, string? keyspace = null)
    {
        var store = keyspace is null ? cluster[through].Store : await cluster[through].Store.OpenKeyspaceAsync(keyspace, CancellationToken.None);
        return await store.ExecuteAsync(request, Context, CancellationToken.None);
    }

    public static T Execute<T>(this VirtualCluster cluster, int through, StoreRequest<T> request, string? keyspace = null) =>
        cluster.Run(through, () => cluster.ExecuteAsync(through, request, keyspace));

    /// <summary>Lists all records of a namespace through the first running datacenter.</summary>
    public static List<StoreRecord> ListAll(this VirtualCluster cluster, NamespaceId space, string keyspace) =>
        cluster.Execute(cluster.Running.First(), new InventoryRequest(space), keyspace);

    public static PutFileRequest PutOf(string path, byte[] bytes) =>
        new(path, new FileBody(new MemoryStream(bytes)) { Length = bytes.Length }, FileDescription.None, FileTerms.None);

    public static FileWriteResult Put(this VirtualCluster cluster, int through, string path, byte[] bytes, string? keyspace = null) =>
        cluster.Execute(through, PutOf(path, bytes), keyspace);

    /// <summary>Reads a whole file, or returns null if there is none.</summary>
    public static byte[]? Read(this VirtualCluster cluster, int through, string path, string? keyspace = null) => cluster.Run(through, async () =>
    {
        using var file = await cluster.ExecuteAsync(through, new OpenFileRequest(path), keyspace);
        return file is null ? null : await file.ReadBytesAsync(0, file.Info.Size);
    });

    public static async Task<byte[]> ReadBytesAsync(this OpenedFile file, long offset, long length)
    {
        using var bytes = new MemoryStream();
        await foreach (var piece in file.ReadAsync(offset, length, CancellationToken.None))
        {
            bytes.Write(piece.Span);
        }

        return bytes.ToArray();
    }

    /// <summary>Lists the blocks of a file, with their present copies.</summary>
    public static List<PlacedBlock> BlocksOf(this VirtualCluster cluster, int through, string path, string? keyspace = null) => cluster.Run(through, async () =>
    {
        using var file = await cluster.ExecuteAsync(through, new OpenFileRequest(path), keyspace);
        List<PlacedBlock> blocks = [];
        await foreach (var block in file!.ListBlocksAsync(0, CancellationToken.None))
        {
            blocks.Add(block);
        }

        return blocks;
    });

    /// <summary>Creates or changes a keyspace, and runs until all running datacenters know it.</summary>
    public static void PutKeyspace(this VirtualCluster cluster, KeyspaceWish wish)
    {
        var through = cluster.Running.First();
        cluster.Run(through, async () => await cluster[through].Store.ExecuteAsync(new PutKeyspaceRequest(wish), InternalPrincipal.Context, default));
        var epoch = cluster[through].Uplink.Topology.Epoch;
        cluster.RunUntil(() => cluster.Running.All(number => cluster.TransfersOf(number).Environment.Topology.Current.Epoch >= epoch));
    }

    public static TransferContext TransfersOf(this VirtualCluster cluster, int number) => cluster[number].Files.Node.Context;

    /// <summary>Begins the use of files, and runs until each running datacenter reaches a disk in every other one.</summary>
    public static void AwaitDisks(this VirtualCluster cluster)
    {
        var running = cluster.Running.ToList();
        running.ForEach(number => cluster.TransfersOf(number).Neighbors.Activate());
        cluster.RunUntil(() => running.TrueForAll(number => running.TrueForAll(other =>
            cluster.TransfersOf(number).Directory.Routes.Any(route => route.Report.Owner == VirtualCluster.IdOf(other)))));
    }

    /// <summary>Lists the files of all copies on the machine of a datacenter, including temporary ones and those that lie aside.</summary>
    public static List<string> CopyFilesOf(this VirtualCluster cluster, int number) =>
    [
        .. cluster.DiskOf(number).Files().Select(static file => file.Path)
            .Where(static path => ContentId.TryParse(Path.GetFileName(path).Split('.')[0], out _)),
    ];

    /// <summary>Returns the file of a copy on the machine of its datacenter, or null if there is none.</summary>
    public static string? PathOf(this VirtualCluster cluster, BlockCopy copy) =>
        cluster.CopyFilesOf(copy.Datacenter.Value).Find(path => path.EndsWith($".{copy.Id}", StringComparison.Ordinal));

    /// <summary>Flips a bit in a frame of a copy of random bytes.</summary>
    public static void Damage(this VirtualCluster cluster, BlockCopy copy, int frame) =>
        cluster.DiskOf(copy.Datacenter.Value).FlipBit(cluster.PathOf(copy)!, ((frame * (64L << 10)) + 8192) * 8);
}
