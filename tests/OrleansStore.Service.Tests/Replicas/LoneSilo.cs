using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;
using OrleansStore.Placement;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Tests.Routing;
using OrleansStore.Service.Tests.Wire;
using OrleansStore.Storage;
using OrleansStore.Storage.Folders;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Service.Tests.Replicas;

/// <summary>A silo of one datacenter in virtual time, over the storage of production on a disk in memory. The other datacenters are the test.</summary>
internal sealed class LoneSilo
{
    public static readonly BucketId Bucket = new(0);
    public static readonly DatacenterId Here = new(1);
    public static readonly DatacenterId There = new(2);
    public static readonly Term Term = new(3);
    public static readonly PlacementMap Placement = PlacementMap.Create(Topology.Create(new TopologyDraft
    {
        Datacenters = [.. Enumerable.Range(1, 3).Select(number => new Datacenter(new DatacenterId((ushort)number), $"dc{number}"))],
        ReplicationFactor = 3,
        BucketCount = 8,
    }));

    private readonly SentPayloads _links = new();

    private LoneSilo(VirtualTime time) => Time = time;

    public VirtualTime Time { get; }

    public BucketSilo Silo { get; private set; } = null!;

    public SiloEnvironment Environment { get; private set; } = null!;

    /// <summary>Whether its machine is short of memory.</summary>
    public bool IsMemoryShort { get; set; }

    /// <summary>What the others say that they lack.</summary>
    public Dictionary<DatacenterId, DatacenterCondition> Conditions => _links.Conditions;

    /// <summary>What it says that it lacks.</summary>
    public DatacenterCondition Condition => _links.Own;

    /// <summary>How much memory its process has left.</summary>
    public MemoryReading Memory { get; set; } = MemoryReading.Unlimited;

    /// <summary>What the processes of its datacenter know of their replicas; what it knows itself by default.</summary>
    public Func<BucketSilo, IEnumerable<SeenReplica>> ListReplicas { get; set; } = static silo => silo.ListReplicas();

    /// <summary>What it sent to the others.</summary>
    public List<byte[]> Sent => _links.Payloads;

    /// <summary>Starts it; within <see cref="VirtualTime.Run"/>.</summary>
    /// <param name="time">Its clocks.</param>
    /// <param name="watch">Puts something in front of its storage; null for nothing.</param>
    /// <param name="gate">What lets its buckets into memory; null for a datacenter of one process.</param>
    public static async Task<LoneSilo> StartAsync(
        VirtualTime time, Func<IReplicaStorage, IReplicaStorage>? watch = null, IActivationGate? gate = null, PlacementMap? placement = null)
    {
        var lone = Create(time, gate, placement);
        var folder = await DataFolder.OpenAsync(new MemoryDisk(1), "/data");
        await folder.InitializeAsync(new StoreIdentity(new StoreId(1), IdOf(Here).Incarnation, "dc1"));
        var storage = await FileReplicaStorage.OpenAsync(folder, new StorageOptions(), TaskScheduler.FromCurrentSynchronizationContext(), time, lone.Silo);
        lone.Silo.Start(watch?.Invoke(storage) ?? storage);
        return lone;
    }

    /// <summary>Creates it as it is while its storage is being opened; within <see cref="VirtualTime.Run"/>.</summary>
    public static LoneSilo Create(VirtualTime time, IActivationGate? gate = null, PlacementMap? placement = null)
    {
        var scheduler = TaskScheduler.FromCurrentSynchronizationContext();
        var lone = new LoneSilo(time);
        lone.Environment = new SiloEnvironment
        {
            Local = Here,
            Placement = placement ?? Placement,
            Members = new Founders(),
            Links = lone._links,
            Gate = gate ?? new OpenGate(),
            Scheduler = scheduler,
            BackgroundScheduler = scheduler,
            Time = time,
            Random = new SplitMix64(1),
            IsMemoryShort = () => lone.IsMemoryShort,
            ReadMemory = () => lone.Memory,
            ListReplicasAsync = silo => new(lone.ListReplicas(silo)),
            Logger = NullLogger.Instance,
        };
        lone.Silo = new BucketSilo(lone.Environment, new SiloOptions { Raft = new RaftOptions { Id = IdOf(Here) } });
        return lone;
    }

    public static ReplicaId IdOf(DatacenterId datacenter) => ReplicaId.Create(datacenter.Value, 1);

    /// <summary>Appends entries to the bucket as a leader of another datacenter would, and waits until they are applied.</summary>
    /// <returns>The entries.</returns>
    public async Task<Entry[]> FollowAsync(int count = 3)
    {
        var entries = Enumerable.Range(1, count).Select(index => new Entry(Term, new LogIndex((ulong)index), EntryType.Normal, default)).ToArray();
        Append(entries);
        await UntilAsync(() => Silo.StatusOf(Bucket)?.Applied == entries[^1].Index);
        return entries;
    }

    public void Append(params Entry[] entries) => Receive(Payloads.Encode(Bucket, Placement.Topology.Epoch, new RaftMessage
    {
        Type = RaftMessageType.Append, From = IdOf(There), To = IdOf(Here), Term = Term,
        Index = entries[0].Index.Previous, LogTerm = entries[0].Index.Value == 1 ? Term.None : Term, Entries = entries, Commit = entries[^1].Index,
    }));

    public void Receive(byte[] payload)
    {
        Silo.OnPayload(There, LinkClass.Control, payload);
        ((IPeerHandler)Silo).OnBatchEnd();
    }

    /// <summary>Waits in virtual time, for less than it takes a member to miss its leader.</summary>
    public async Task UntilAsync(Func<bool> condition)
    {
        for (var waited = 0; !condition(); waited++)
        {
            Assert.True(waited < 300, "nothing happened for 300 ms");
            await Task.Delay(TimeSpan.FromMilliseconds(1), Time);
        }
    }

    private sealed class Founders : IMemberDirectory
    {
        public ReplicaId Founding(DatacenterId datacenter) => IdOf(datacenter);

        public ReplicaId Current(DatacenterId datacenter) => IdOf(datacenter);
    }

    private sealed class SentPayloads : IPeerLinks
    {
        public List<byte[]> Payloads { get; } = [];

        public Dictionary<DatacenterId, DatacenterCondition> Conditions { get; } = [];

        public DatacenterCondition Own { get; private set; }

        public string? OwnClock => null;

        public void ReportCondition(DatacenterCondition own) => Own = own;

        public DatacenterCondition ConditionOf(DatacenterId peer) => Conditions.GetValueOrDefault(peer);

        public bool TrySend(DatacenterId to, LinkClass linkClass, ReadOnlySpan<byte> payload)
        {
            Payloads.Add(payload.ToArray());
            return true;
        }

        public LinkState StateOf(DatacenterId peer) => LinkState.Up;

        public IReadOnlyList<LinkStatus> Status() => [];
    }
}
