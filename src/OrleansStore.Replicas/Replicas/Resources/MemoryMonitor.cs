using Microsoft.Extensions.Logging;
using OrleansStore.Service.Memory;

namespace OrleansStore.Service.Replicas.Resources;

/// <summary>Keeps the last memory reading of the process, and logs when memory runs out or is available again. Safe for concurrent use.</summary>
internal sealed class MemoryMonitor(Func<MemoryReading> read, ILogger logger)
{
    private MemoryReading _reading = MemoryReading.Unlimited;

    public MemoryReading Reading => Volatile.Read(ref _reading);

    public MemoryState State => Reading.State;

    public void Measure()
    {
        var reading = read();
        var wasFull = Interlocked.Exchange(ref _reading, reading).State >= MemoryState.Full;
        if (wasFull == reading.State >= MemoryState.Full)
        {
            return;
        }

        var (used, limit) = (reading.Usage.UsedBytes >> 20, reading.Usage.LimitBytes >> 20);
        if (wasFull)
        {
            logger.LogMemoryFree(used, limit);
        }
        else
        {
            logger.LogMemoryFull(used, limit);
        }
    }
}
