using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using OrleansStore.Files.Appends;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Quotas;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Work;

namespace OrleansStore.Files;

/// <summary>What file requests need from their process. The engine creates it and sets it as the <c>Files</c> of the routers.</summary>
/// <param name="Blocks">Stores and reads blocks.</param>
/// <param name="Disks">Gives orders to disks.</param>
/// <param name="Options">The sizes and times of requests.</param>
/// <param name="Random">The source of ids. It is safe for concurrent use, and in production it is unpredictable.</param>
/// <param name="Logger">Receives the failures of work that no caller waits for.</param>
internal sealed record FileRuntime(IBlockStore Blocks, IDiskControl Disks, FileRequestOptions Options, IRandomSource Random, ILogger Logger) : IFileLayer
{
    private readonly ConditionalWeakTable<KeyspaceRouter, QuotaLedger> _ledgers = [];

    /// <summary>Is cancelled when the process stops. It ends the work that no caller waits for.</summary>
    public CancellationToken Stopping { get; init; }

    /// <summary>The collection and repair of this process; null if it has none.</summary>
    public IKeeping? Keeping { get; init; }

    /// <summary>Limits the changes of versioned directories.</summary>
    public RateLimiter RuleChanges { get; } = RateLimiter.PerSecond(rate: 5, burst: 20);

    /// <summary>Orders concurrent appends to one file.</summary>
    public AppendQueues Appends { get; } = new();

    /// <summary>The memory that the process may use.</summary>
    public long MemoryBytes { get; init; } = long.MaxValue;

    /// <summary>How many entries a job that visits every file may hold, such as a check or a backup. They fill about a sixteenth of the memory.</summary>
    public int EntriesPerJob => (int)Math.Clamp(MemoryBytes / 4096, 1 << 14, 1 << 22);

    /// <exception cref="StoreException">The process has no file system.</exception>
    public static FileRuntime Of(KeyspaceRouter router) =>
        router.Environment.Files as FileRuntime ?? throw new StoreException(ErrorCode.Unavailable, "This process does not serve files yet.", isTransient: true);

    /// <summary>Returns the ledger of a keyspace's file quota; null if it has no such quota.</summary>
    public QuotaLedger? LedgerOf(KeyspaceRouter router) =>
        router.Rules.QuotaFileBytes > 0 ? _ledgers.GetValue(router, static keyspace => new QuotaLedger(keyspace)) : null;
}
