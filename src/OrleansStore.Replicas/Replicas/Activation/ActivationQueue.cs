using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Replicas.Activation;

/// <summary>Loads replicas in arrival order, a limited number at a time (invariant "everything is bounded"). Safe for concurrent use.</summary>
internal sealed class ActivationQueue(SiloStorage storage, MemoryMonitor memory, WorkGroup work, int maxConcurrent)
{
    private readonly Lock _gate = new();
    private readonly Queue<ReplicaLoader> _waiting = new();

    // The number of loads in progress, and the total size of their snapshots.
    private int _loading;
    private long _loadingBytes;

    public void Enqueue(ReplicaLoader loader)
    {
        lock (_gate)
        {
            _waiting.Enqueue(loader);
        }

        StartWaiting();
    }

    private void StartWaiting()
    {
        while (TakeNext() is var (loader, bytes))
        {
            work.RunBlocking("bucket-load", async () =>
            {
                try
                {
                    await loader.RunAsync();
                }
                finally
                {
                    lock (_gate)
                    {
                        _loading--;
                        _loadingBytes -= bytes;
                    }

                    StartWaiting();
                }
            });
        }
    }

    private (ReplicaLoader Loader, long Bytes)? TakeNext()
    {
        lock (_gate)
        {
            if (!_waiting.TryPeek(out var next))
            {
                return null;
            }

            // One load may always run, however large its snapshot is.
            var bytes = storage.SnapshotBytesOf(next.Bucket);
            if (_loading > 0 && (_loading >= maxConcurrent || _loadingBytes + bytes > new MemoryPlan(memory.Reading.Usage.LimitBytes).LoadBytes))
            {
                return null;
            }

            _waiting.Dequeue();
            _loading++;
            _loadingBytes += bytes;
            return (next, bytes);
        }
    }
}
