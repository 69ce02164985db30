using OrleansStore.Grains.Abstractions.Files;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Replicas;

namespace OrleansStore.Grains.Access;

/// <summary>The memory for grain calls. It limits the pages and batches that a silo gathers for its responses. Safe for concurrent use.</summary>
internal sealed class CallMemory
{
    private readonly Lazy<MemoryPlan> _plan;
    private readonly ReplyBudget _batches;

    public CallMemory(Func<SiloOptions> readOptions)
    {
        // Orleans creates its call filters before the options are validated.
        _plan = new(() => MemoryPlan.OfProcess(readOptions().MemoryLimitBytes).SharedBy(readOptions().Tables.SilosInProcess));
        _batches = new ReplyBudget(() => Plan.ResponseBytes, TimeProvider.System);
    }

    public MemoryPlan Plan => _plan.Value;

    /// <summary>The size of a page. Up to 16 scans run at once, and each can hold two pages while it merges those of its buckets.</summary>
    public long PageBytes => Plan.ResponseBytes / 32;

    /// <summary>Copies the next batch of a file.</summary>
    /// <param name="pieces">The file.</param>
    /// <param name="bytes">The most bytes that the batch can have.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.Throttled"/>: other batches have used up the memory.</exception>
    public async ValueTask<ReadOnlyMemory<byte>[]> ReadBatchAsync(IAsyncEnumerator<ReadOnlyMemory<byte>> pieces, long bytes)
    {
        using var reservation = _batches.TryReserve(bytes)
            ?? throw new StoreException(ErrorCode.Throttled, "Too many files are being read. Try again later.", isTransient: true);
        return await FileBatches.ReadAsync(pieces);
    }
}
