using Microsoft.Extensions.Logging;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Channels;
using OrleansStore.Placement;
using OrleansStore.Service.Work;

namespace OrleansStore.Files.Transfer;

/// <summary>The dependencies of the transfers of one process. They are injected so that a simulated run can control all of them.</summary>
internal sealed record TransferEnvironment
{
    /// <summary>The silo of this process.</summary>
    public required StoreSilo Local { get; init; }

    /// <summary>The name of this process in its datacenter.</summary>
    public required string Silo { get; init; }

    public required ITopologySource Topology { get; init; }

    public required IBlockNetwork Network { get; init; }

    /// <summary>Returns whether a silo is so far away that saving a round trip to it is worth more traffic and memory.</summary>
    public required Func<SiloId, bool> IsDistant { get; init; }

    public required BlockPool Pool { get; init; }

    /// <summary>Runs the work that no caller waits for. It stops with the transfers.</summary>
    public required WorkGroup Work { get; init; }

    public required TimeProvider Time { get; init; }

    /// <summary>The source of ids and of choices. It is safe for concurrent use.</summary>
    public required IRandomSource Random { get; init; }

    public required ILogger Logger { get; init; }

    /// <summary>The capacity that the silo was given, or null for the size of its volumes.</summary>
    public long? CapacityBytes { get; init; }

    /// <summary>Whether new blocks are encrypted.</summary>
    public bool Encrypts { get; init; }

    /// <summary>The source of block keys in a simulated run, which must follow from its seed; null in production.</summary>
    public IRandomSource? SimulatedKeys { get; init; }

    /// <summary>The bytes per second that this process may fetch for repairs, or null for no limit.</summary>
    public long? CopyBytesPerSecond { get; init; }

    /// <summary>Returns the name of a datacenter, for messages.</summary>
    public string NameOf(DatacenterId datacenter) => Topology.Current.Find(datacenter)?.Name ?? $"datacenter {datacenter}";
}
