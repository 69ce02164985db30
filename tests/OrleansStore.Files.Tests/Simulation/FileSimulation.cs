using OrleansStore.Datacenters.Blocks;
using OrleansStore.Files.Tests.Harness;
using OrleansStore.Service.Status;
using OrleansStore.Verification.Files;

namespace OrleansStore.Files.Tests.Simulation;

/// <summary>One run of random file requests and faults on three whole datacenters in virtual time. Everything follows from the seed.</summary>
internal sealed class FileSimulation : IDisposable
{
    private const int Clients = 6;
    private const int Faults = 6;
    private const int InlineBytes = 128;

    private static readonly TimeSpan SettleLimit = TimeSpan.FromMinutes(10);

    private readonly SplitMix64 _random;
    private readonly VirtualCluster _cluster;
    private readonly ProcessCalls _calls;
    private readonly FileNemesis _nemesis;
    private readonly FileWorkload _workload;

    public FileSimulation(ulong seed)
    {
        // Every fourth seed has blocks of several frames. The others are cheaper.
        var blockBytes = seed % 4 == 0 ? 100_000 : 2048;
        _random = new SplitMix64(seed);
        _cluster = new VirtualCluster(new ClusterSettings
        {
            Seed = seed,
            BucketCount = 1,
            Latency = TimeSpan.FromMilliseconds(1 + _random.Next(20)),
            Blocks = new BlockOptions
            {
                Requests = new FileRequestOptions { BlockBytes = blockBytes, UploadTimeToLive = TimeSpan.FromSeconds(12) },
                CopyDeadline = TimeSpan.FromSeconds(10),
                SweepInterval = TimeSpan.FromSeconds(15),
                ScrubInterval = TimeSpan.FromSeconds(45),
            },
        });
        _calls = new ProcessCalls(_cluster);
        _nemesis = new FileNemesis(_cluster, _calls, _random.Fork());
        var mix = new FileMix
        {
            InlineBytes = InlineBytes,
            MediumBytes = 2048,
            BlockBytes = blockBytes,
            MaxExcessBytes = 3 * blockBytes,
            LargeInterval = TimeSpan.FromMilliseconds(blockBytes > 2048 ? 3000 : 500),
            Pause = TimeSpan.FromMilliseconds(300),
            ClockSkew = 2 * FileNemesis.MaxSkew,
            BreaksOff = true,
        };
        _workload = new FileWorkload("sim/", mix, () => _cluster.Now);
    }

    /// <summary>Equal for equal runs.</summary>
    public ulong EventHash => _cluster.World.EventHash;

    /// <summary>The time, the faults, and the errors in the logs.</summary>
    public string Describe() => string.Join('\n', [$"at {_cluster.Now.TotalSeconds:0.000} s, after", .. _nemesis.Log, .. Errors.Take(5)]);

    private IEnumerable<string> Errors => _cluster.Numbers.SelectMany(number => _cluster.LogOf(number).Errors.Select(error => $"dc{number}: {error}"));

    public FileVerdict Run()
    {
        var policy = new KeyspacePolicy { History = KeyspacePolicy.MinHistory, InlineBytes = InlineBytes };
        _cluster.PutKeyspace(new KeyspaceWish(SimulatedFiles.Keyspace) { Buckets = 4, Policy = policy });
        _nemesis.Begin();
        using var stop = new CancellationTokenSource();
        var working = StartClients(Clients, client => client.RunAsync(stop.Token));
        _cluster.World.RunFor(TimeSpan.FromSeconds(2));
        var kinds = Enum.GetValues<FileFault>();
        for (var i = 0; i < Faults; i++)
        {
            _nemesis.Strike(kinds[_random.Next(kinds.Length)]);
        }

        _nemesis.End();
        stop.Cancel();
        Finish(working);

        // The first reading meets the damaged copies that remain. The second shows that collection has removed nothing that lives.
        ReadBack();
        Settle();
        ReadBack();
        Assert.Null(_cluster.Failure);
        return _workload.Check();
    }

    public void Dispose() => _cluster.Dispose();

    private Task StartClients(int count, Func<FileClient, Task> work) => Task.WhenAll([.. Enumerable.Range(0, count).Select(number =>
    {
        var files = new SimulatedFiles(_cluster, _calls, 1 + (number % _cluster.Numbers.Count()), _random.Fork());
        var client = new FileClient(_workload, files, _random.Fork(), _cluster.World.Outside.Time);
        return _cluster.World.Outside.Start(() => work(client));
    })]);

    private void Finish(Task work)
    {
        _cluster.RunUntil(() => work.IsCompleted, TimeSpan.FromMinutes(5));
        work.GetAwaiter().GetResult();
    }

    private void ReadBack() => Finish(StartClients(_cluster.Numbers.Count(), static client => client.ReadBackAsync(TimeSpan.FromSeconds(30))));

    private void Settle()
    {
        var deadline = _cluster.Now + SettleLimit;
        _cluster.World.RunFor(KeyspacePolicy.MinHistory);
        List<string> differences;
        do
        {
            _cluster.World.RunFor(TimeSpan.FromSeconds(30));
            differences = DiskAudit.FindDifferences(_cluster, _nemesis.Flipped);
        }
        while (differences.Count > 0 && _cluster.Now < deadline);
        if (differences.Count > 0)
        {
            _workload.Report($"The disks and the records have {differences.Count} differences:\n{string.Join('\n', differences.Take(10))}");
        }
    }
}
