using Microsoft.Extensions.Logging;
using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Disks;
using OrleansStore.Files.Sweeping;
using OrleansStore.Files.Tests.Blocks;
using OrleansStore.Files.Tests.Disks;
using OrleansStore.Service.Work;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Files.Tests.Sweeping;

/// <summary>One folder disk with its upkeep and fake records, in virtual time.</summary>
internal sealed class UpkeepBench : IDisposable, ILogger
{
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(5);
    public static readonly FolderLayout Layout = new("blocks");

    private readonly BlockPool _pool = DiskContract.NewPool();
    private readonly Dictionary<CopyName, BlockRecord> _blocks = [];
    private VirtualProcess _process;

    public UpkeepBench()
    {
        _process = World.CreateProcess("silo");
        Catalog = new FakeCatalog(World.Outside.Time);
        Disk = Open();
    }

    public VirtualWorld World { get; } = new();

    public MemoryDisk Files { get; } = new(1);

    public FakeCatalog Catalog { get; }

    public FolderDisk Disk { get; private set; }

    public DiskUpkeep? Upkeep { get; private set; }

    public UpkeepOptions Options { get; set; } = new() { CheckInterval = TimeSpan.FromMinutes(1) };

    public bool StoreHasBlocks { get; set; } = true;

    public List<string> Warnings { get; } = [];

    public DiskReport Report => Upkeep!.Describe(Disk.Report());

    /// <summary>Stores a copy of a new block that no record names yet.</summary>
    public CopyName Store(byte shard = 0xab, uint keyspace = 0, int length = 100)
    {
        var number = (ulong)_blocks.Count + 1;
        var deadline = new WallTime((_process.Time.GetUtcNow() + Lifetime).ToUnixTimeMilliseconds());
        var copy = DiskContract.NameOf(number, keyspace, shard) with { Id = new CopyId(number, deadline) };
        using var block = TestBlocks.Encode(_pool, new byte[length], id: number);
        Run(() => Disk.StoreAsync(copy, block, CancellationToken.None).AsTask());
        _blocks.Add(copy, block.ToRecord([new BlockCopy(default, Disk.Id, copy.Id), new BlockCopy(default, new DiskId(2), new CopyId(0, deadline))]));
        return copy;
    }

    public CopyName StoreNamed(byte shard = 0xab, uint keyspace = 0, int length = 100)
    {
        var copy = Store(shard, keyspace, length);
        Assert.True(TryName(copy));
        return copy;
    }

    public bool TryName(CopyName copy) => Catalog.TryName(copy.Home, _blocks[copy]);

    public BlockRecord RecordOf(CopyName copy) => _blocks[copy];

    /// <summary>Returns "present", "aside" or "gone".</summary>
    public string PlaceOf(CopyName copy) =>
        Files.Files().Select(static file => file.Path).FirstOrDefault(path => path.StartsWith(Layout.PathOf(copy), StringComparison.Ordinal)) switch
        {
            null => "gone",
            var path => path == Layout.PathOf(copy) ? "present" : "aside",
        };

    /// <summary>Kills the process, opens the disk again and starts its upkeep. It lets one second pass.</summary>
    public void Restart()
    {
        _process.Kill();
        Upkeep?.Dispose();
        Files.KillProcess();
        _process = World.CreateProcess("silo");
        Disk = Open();
        Start();
    }

    /// <summary>Starts the upkeep and lets one second pass.</summary>
    public void Start()
    {
        var upkeep = Upkeep = new DiskUpkeep(Disk, "dc1", Catalog, () => StoreHasBlocks, Options, _process.Time, this);
        upkeep.Start(new WorkGroup(new Supervisor(_process.Time, this), _process.Time, _process.Scheduler), rewriting: null);
        World.RunFor(TimeSpan.FromSeconds(1));
    }

    public void Run(Func<Task> work)
    {
        var task = _process.Start(work);
        World.RunUntil(() => task.IsCompleted, TimeSpan.FromMinutes(1));
        task.GetAwaiter().GetResult();
    }

    public void Dispose()
    {
        World.Dispose();
        Upkeep?.Dispose();
        _pool.Dispose();
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        Warnings.Add(formatter(state, exception) + exception);

    private FolderDisk Open()
    {
        FolderDisk? disk = null;
        var environment = DiskContract.EnvironmentOf(Files) with { Scheduler = _process.Scheduler };
        Run(async () => disk = await FolderDisk.OpenAsync(Layout.Root, environment, CancellationToken.None));
        return disk!;
    }
}
