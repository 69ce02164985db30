using OrleansStore.Service.Memory;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas;

/// <content>Handles memory pressure.</content>
public sealed partial class BucketSilo
{
    // Concurrent loads may read snapshots up to this fraction of the memory limit. Each can read as much log again.
    private const int LoadingDivisor = 16;

    private MemoryReading _memory = MemoryReading.Unlimited;

    /// <summary>The last memory reading of this process.</summary>
    internal MemoryReading Memory => Volatile.Read(ref _memory);

    private void MeasureMemory()
    {
        var reading = _environment.ReadMemory();
        var wasFull = Interlocked.Exchange(ref _memory, reading).State >= MemoryState.Full;
        if (wasFull != reading.State >= MemoryState.Full)
        {
            var (used, limit) = (reading.Usage.UsedBytes >> 20, reading.Usage.LimitBytes >> 20);
            if (wasFull)
            {
                LogMemoryFree(used, limit);
            }
            else
            {
                LogMemoryFull(used, limit);
            }
        }
    }

    /// <summary>Whether another bucket may be loaded now. Always true if none is being loaded.</summary>
    /// <param name="bytes">The size of its snapshot.</param>
    private bool HasMemoryToActivate(long bytes) =>
        _activating == 0 || (_activating < Options.MaxConcurrentActivations && _activatingBytes + bytes <= Memory.Usage.LimitBytes / LoadingDivisor);

    /// <summary>Whether a snapshot may be received. If memory is critical, it must be no larger than the one that it replaces.</summary>
    private bool HasMemoryFor(SnapshotDescriptor snapshot) =>
        Memory.State < MemoryState.Critical || snapshot.SizeBytes <= (Storage.Snapshots.Newest(snapshot.Bucket)?.SizeBytes ?? 0);
}
