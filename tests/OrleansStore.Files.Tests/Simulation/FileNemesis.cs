using OrleansStore.Files.Copies;
using OrleansStore.Files.Tests.Harness;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Files.Tests.Simulation;

/// <summary>Injects faults into a simulated store, one at a time. Only a wrong clock stays until the end, and so overlaps with the others.</summary>
internal sealed class FileNemesis(VirtualCluster cluster, ProcessCalls calls, SplitMix64 random)
{
    /// <summary>The most by which a clock is ahead or behind. It exceeds the deadline of a copy.</summary>
    public static readonly TimeSpan MaxSkew = TimeSpan.FromSeconds(25);

    private const int FlipsPerFault = 8;
    private const int MaxDiskMicroseconds = 4000;

    private readonly TimeSpan[] _skews = new TimeSpan[cluster.Numbers.Count()];
    private readonly HashSet<BlockId> _flippedBlocks = [];

    /// <summary>The file names of the copies that were damaged.</summary>
    public List<string> Flipped { get; } = [];

    /// <summary>One line for each fault.</summary>
    public List<string> Log { get; } = [];

    /// <summary>Makes the operations of all disks take time, so that a crash can come between any two of them.</summary>
    public void Begin() => cluster.Numbers.ToList().ForEach(Equip);

    /// <summary>Injects a fault, lets it last, heals it, and runs until all datacenters serve.</summary>
    public void Strike(FileFault fault)
    {
        var (victim, duration) = (1 + random.Next(_skews.Length), TimeSpan.FromMilliseconds(100 + random.Next(random.Next(4) == 0 ? 15_000 : 3000)));
        Log.Add($"{cluster.Now.TotalSeconds:0.000} s: {fault}, drawn with dc{victim} and {duration.TotalSeconds:0.0} s");
        switch (fault)
        {
            case FileFault.Kill or FileFault.PowerLoss or FileFault.PowerLossEverywhere:
                Crash(fault == FileFault.PowerLossEverywhere ? [.. cluster.Numbers] : [victim], fault == FileFault.Kill, duration);
                break;
            case FileFault.Pause:
                cluster.ProcessOf(victim).Pause();
                cluster.World.RunFor(duration);
                cluster.ProcessOf(victim).Resume();
                break;
            case FileFault.Isolation:
                cluster.Cut(victim);
                cluster.World.RunFor(duration);
                cluster.Heal(victim);
                break;
            case FileFault.OneWayCut:
                cluster.Network.Cut(VirtualCluster.IdOf(victim), VirtualCluster.IdOf(1 + ((victim + random.Next(_skews.Length - 1)) % _skews.Length)));
                cluster.World.RunFor(duration);
                cluster.Heal(victim);
                break;
            case FileFault.ClockSkew:
                cluster.ProcessOf(victim).Skew = _skews[victim - 1] = MaxSkew * ((random.Next(2001) / 1000.0) - 1);
                break;
            case FileFault.FlippedBits:
                Flip();
                break;
            default:
                Wipe(victim);
                break;
        }

        cluster.AwaitReady();
        cluster.World.RunFor(TimeSpan.FromMilliseconds(random.Next(3000)));
    }

    /// <summary>Sets all clocks right.</summary>
    public void End() => cluster.Numbers.ToList().ForEach(number => cluster.ProcessOf(number).Skew = TimeSpan.Zero);

    private void Equip(int number)
    {
        var (process, delays) = (cluster.ProcessOf(number), random.Fork());
        process.Skew = _skews[number - 1];
        cluster.DiskOf(number).Latency = async _ => await Task.Delay(TimeSpan.FromMicroseconds(delays.Next(MaxDiskMicroseconds)), process.Time);
    }

    private void Crash(List<int> victims, bool keepsCache, TimeSpan duration)
    {
        foreach (var victim in victims)
        {
            calls.Break(victim);
            cluster.Kill(victim, keepsCache ? CrashLoss.Nothing : random.Next(2) == 0 ? CrashLoss.All : CrashLoss.Random);
        }

        cluster.World.RunFor(duration);
        foreach (var victim in victims)
        {
            cluster.Start(victim);
            Equip(victim);
        }
    }

    // The store cannot know of damage that no read has found. So only one of a block's three copies is ever damaged, and a wipe leaves an intact one.
    private void Flip()
    {
        var blocks = ListBlocks().FindAll(block => block.Copies.Count(copy => !copy.IsDamaged && cluster.PathOf(copy) is not null) == _skews.Length);
        for (var flips = 0; flips < FlipsPerFault && blocks.Count > 0; flips++)
        {
            var block = blocks[random.Next(blocks.Count)];
            if (_flippedBlocks.Add(block.Id))
            {
                var copy = block.Copies[random.Next(block.Copies.Length)];
                var (disk, path) = (cluster.DiskOf(copy.Datacenter.Value), cluster.PathOf(copy));
                if (path is not null)
                {
                    disk.FlipBit(path, random.Next(8 * disk.Content(path).Length));
                    Flipped.Add(Path.GetFileName(path));
                }
            }
        }
    }

    private List<BlockRecord> ListBlocks()
    {
        for (var attempts = 1; ; attempts++)
        {
            try
            {
                return [.. cluster.Execute(1, new InventoryRequest(NamespaceId.Contents), SimulatedFiles.Keyspace)
                    .Where(static record => ContentKeys.KindOf(record.Key.Bytes.Span) == ContentKind.Block)
                    .Select(static record => BlockRecord.Decode(record.Value))];
            }
            catch (StoreException failure) when (failure.IsTransient && attempts < 5)
            {
                // The store may still be recovering from the previous fault.
                cluster.World.RunFor(TimeSpan.FromSeconds(1));
            }
        }
    }

    // Like an operator, this waits only for the datacenter's own advice.
    private void Wipe(int victim)
    {
        var deadline = cluster.Now + TimeSpan.FromMinutes(3);
        while (cluster.Run(victim, async () => await cluster[victim].Store.AdviseStopAsync()) is { IsSafe: false } advice)
        {
            Assert.True(cluster.Now < deadline, $"For three minutes, dc{victim} could not be stopped: {string.Join(", ", advice.Obstacles)}");
            cluster.World.RunFor(TimeSpan.FromMilliseconds(500));
        }

        var wiped = cluster.Now;
        calls.Break(victim);
        cluster.Wipe(victim);
        Equip(victim);
        Log.Add($"{wiped.TotalSeconds:0.000} s: dc{victim} was wiped, and was ready {(cluster.Now - wiped).TotalSeconds:0.0} s later");
    }
}
