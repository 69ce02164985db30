using OrleansStore.Datacenters.Blocks;
using OrleansStore.Embedded.Testing;
using OrleansStore.Files;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping;
using OrleansStore.Files.Keeping.Requests;
using OrleansStore.Placement;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Storage.Testing;
using OrleansStore.Verification;
using OrleansStore.Verification.Files;

namespace OrleansStore.Simulation.Workloads.Files;

/// <summary>Runs the file clients of <c>ostore verify</c> and damages copies of blocks. At the end it reads all files and audits the disks.</summary>
internal sealed class SimFiles : SimUser
{
    private const int Copies = 3;
    private const int InlineBytes = 128;
    private const int FlipsAtOnce = 4;

    private static readonly TimeSpan SettleLimit = TimeSpan.FromMinutes(10);

    private readonly FileWorkload _workload;
    private readonly HashSet<BlockId> _flippedBlocks = [];
    private readonly List<string> _flippedFiles = [];

    public SimFiles(SimCluster cluster)
        : base(cluster)
    {
        // Every fourth run has blocks of several frames. The others are cheaper.
        var blockBytes = Next(4) == 0 ? 100_000 : 2048;
        var mix = new FileMix
        {
            InlineBytes = InlineBytes,
            MediumBytes = 2048,
            BlockBytes = blockBytes,
            MaxExcessBytes = 3 * blockBytes,
            LargeInterval = TimeSpan.FromMilliseconds(blockBytes > 2048 ? 3000 : 500),
            Pause = TimeSpan.FromMilliseconds(300),
            ClockSkew = 3 * cluster.Faults.MaxWallOffset,
            BreaksOff = true,
        };
        _workload = new FileWorkload("sim/", mix, () => World.Time);
    }

    public override ClusterSettings Configure(ClusterSettings settings) => settings with
    {
        Blocks = new BlockOptions
        {
            Requests = new FileRequestOptions { BlockBytes = _workload.Mix.BlockBytes, UploadTimeToLive = TimeSpan.FromSeconds(12) },
            CopyDeadline = TimeSpan.FromSeconds(10),
            SweepInterval = TimeSpan.FromSeconds(15),
            ScrubInterval = TimeSpan.FromSeconds(45),
        },
    };

    public override void Prepare()
    {
        var copies = Math.Min(Copies, Cluster.Faults.Datacenters);
        var policy = new KeyspacePolicy { History = KeyspacePolicy.MinHistory, InlineBytes = InlineBytes, FileCopies = copies };
        Cluster.Machines.PutKeyspace(new KeyspaceWish(SimulatedFiles.Keyspace) { Buckets = Cluster.Grows ? null : 4, Policy = policy });

        // SimEncryption searches for this text. The random bytes prevent compression, and a writer that does not know all disks yet always encrypts.
        Cluster.Machines.AwaitDisks();
        Cluster.Machines.Put(1, "secret", [.. ClusterCalls.RandomBytes(1024), .. SimMarks.Secret], SimulatedFiles.Keyspace);
    }

    public override void Finish()
    {
        ResumeDrainedDisks();

        // The first reading meets the damaged copies that remain. The second shows that collection has removed nothing that lives.
        ReadBack();
        Settle();
        ReadBack();
        var verdict = _workload.Check();
        Require(verdict is { Violations: [], Undecided: 0 }, VerifiedProperty.Files, $"{verdict}\n{string.Join('\n', verdict.Violations)}");
        Cluster.Reached("files read back", verdict is { Operations: >= 100, CheckedBytes: > 0 });
    }

    protected override async Task WorkAsync()
    {
        using var stop = new CancellationTokenSource();
        var working = RunClientsAsync(Cluster.Faults.IsLong ? 6 : 2, client => client.RunAsync(stop.Token));
        await RepeatAsync(6_000, () => TryAsync(FlipBitsAsync));
        stop.Cancel();
        await working;
    }

    private Task RunClientsAsync(int count, Func<FileClient, Task> work) => Task.WhenAll(Enumerable.Range(0, count).Select(number =>
    {
        var files = new SimulatedFiles(Cluster, Cluster.Datacenters[number % Cluster.Datacenters.Count].Number, World.Random.Fork());
        return work(new FileClient(_workload, files, World.Random.Fork(), World.Outside.Time));
    }));

    // The store cannot know of damage that no read has found. So only one of a block's three copies is ever damaged, and a wipe leaves an intact one.
    private async Task FlipBitsAsync(IStoreService store)
    {
        var files = await store.OpenKeyspaceAsync(SimulatedFiles.Keyspace, CancellationToken.None);
        var records = await files.ExecuteAsync(new InventoryRequest(NamespaceId.Contents), Administrator, CancellationToken.None);
        var blocks = records.FindAll(static record => ContentKeys.KindOf(record.Key.Bytes.Span) == ContentKind.Block);
        for (var flips = 0; flips < FlipsAtOnce && blocks.Count > 0; flips++)
        {
            var block = BlockRecord.Decode(blocks[Next(blocks.Count)].Value);
            if (block.Copies.Length == Copies && Cluster.Faults.Datacenters >= Copies && block.Copies.All(copy => !copy.IsDamaged && Find(copy) is not null)
                && _flippedBlocks.Add(block.Id))
            {
                var copy = block.Copies[Next(Copies)];
                var (disk, path) = Find(copy)!.Value;
                disk.FlipBit(path, Next(8 * disk.Content(path).Length));
                _flippedFiles.Add(Path.GetFileName(path));
                Cluster.Reached("copy of a block damaged");
            }
        }
    }

    private (MemoryDisk Disk, string Path)? Find(BlockCopy copy) =>
        (from machine in Cluster.Datacenters
         where !machine.IsDestroyed
         from path in Cluster.Machines.CopyFilesOf(machine.Number)
         where path.EndsWith($".{copy.Id}", StringComparison.Ordinal)
         select ((MemoryDisk, string)?)(machine.Disk, path)).FirstOrDefault();

    // A disk that has failed to store a block stays drained until an operator resumes it.
    private void ResumeDrainedDisks()
    {
        var disks = Execute(new ListDisksRequest()).Disks.Select(static each => each.Disk);
        var topology = Cluster.Placement.Topology;
        foreach (var disk in disks.Where(each => each.Status == DiskStatus.Draining && topology.Find(each.Datacenter) is { IsDraining: false }
            && topology.FindSilo(each.Owner == DatacenterId.None ? each.Datacenter : each.Owner) is { State: SiloState.Active }))
        {
            Execute(new ChangeDiskRequest(disk.Id, DiskAction.Resume));
        }

        T Execute<T>(StoreRequest<T> request) =>
            Cluster.Machines.Run(Cluster.Any().Number, (store, _) => store.ExecuteAsync(request, Administrator, CancellationToken.None));
    }

    private void ReadBack()
    {
        var reading = World.Outside.Start(() => RunClientsAsync(Cluster.Datacenters.Count, static client => client.ReadBackAsync(TimeSpan.FromSeconds(30))));
        Cluster.Checks.Supervise(reading);
        World.RunUntil(() => reading.IsCompleted, SettleLimit);
    }

    private void Settle()
    {
        var end = World.Time + SettleLimit;
        World.RunFor(KeyspacePolicy.MinHistory);
        while (DiskAudit.FindDifferences(Cluster.Machines, Math.Min(Copies, Cluster.Faults.Datacenters), _flippedFiles) is { Count: > 0 } differences)
        {
            Require(World.Time < end, VerifiedProperty.Files, $"the disks differ from the records: {string.Join(' ', differences.Take(10))}");
            World.RunFor(TimeSpan.FromSeconds(15));
        }
    }
}
