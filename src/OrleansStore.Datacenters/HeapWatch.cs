using OrleansStore.Service.Memory;

namespace OrleansStore.Datacenters;

/// <summary>
/// Measures the heap of this process, and starts a collection when <see cref="MemoryGauge"/> or <see cref="HeapCompaction"/> says that one is due.
/// Each datacenter in a process has its own instance, but they measure the same heap and therefore share the limit.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="limitBytes">
/// The memory limit of the process. Null uses the limit that the runtime detects: that of the heap or the container, or the machine's memory.
/// </param>
internal sealed class HeapWatch(TimeProvider time, long? limitBytes)
{
    private readonly Lock _gate = new();
    private readonly MemoryGauge _gauge = new();
    private readonly HeapCompaction _compaction = new();
    private readonly HeapRecount _recount = new();
    private MemoryState _state = MemoryState.Ample;
    private MemoryPlan _plan = MemoryPlan.OfProcess(limitBytes);

    // The number of full collections started, whether the last one is still running, and the GC index of the last one that finished.
    private int _begun;
    private bool _isUnderWay;
    private long _ended;

    // A collection whose result awaits the next recount. Until then, it must not make the store refuse writes.
    private GCMemoryInfo? _postponed;

    private MonotonicTime Now => new(time.GetElapsedTime(0).Ticks);

    /// <summary>Measures the heap. Safe for concurrent use.</summary>
    public MemoryReading Read()
    {
        lock (_gate)
        {
            var (now, collection, heapBytes) = (Now, TakeEndedCollection() ?? _postponed, GC.GetTotalMemory(forceFullCollection: false));
            var recounts = collection is { Concurrent: true } && HeapRecount.IsNeeded(_state, new MemoryUsage(heapBytes, _plan.LimitBytes));
            var decommits = collection is { } last
                && HeapRecount.NeedsDecommit(new MemoryUsage(last.TotalCommittedBytes, last.TotalAvailableMemoryBytes), last.HeapSizeBytes);
            var isResting = _recount.IsResting(now);
            _postponed = recounts && isResting ? collection : null;
            if (_postponed is not null)
            {
                collection = null;
            }
            else if ((recounts || decommits) && !isResting)
            {
                GC.Collect(GC.MaxGeneration, decommits ? GCCollectionMode.Aggressive : GCCollectionMode.Forced, blocking: true, compacting: decommits);
                collection = TakeEndedCollection() ?? collection;
                _recount.OnCollected(now, Now);
            }

            // Other threads have allocated since a blocking collection, so only its own figures are exact.
            heapBytes = collection is { Concurrent: false } exact ? Math.Min(heapBytes, exact.HeapSizeBytes - exact.FragmentedBytes) : heapBytes;
            var reading = _gauge.Look(now, heapBytes, _plan.LimitBytes, isCollected: collection is not null);
            _state = reading.State;
            if (collection is { } ended
                && _compaction.TryStart(now, reading.Usage, ended.HeapSizeBytes, ended.GenerationInfo[GC.MaxGeneration].FragmentationAfterBytes))
            {
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: true, compacting: true);
            }
            else if (_gauge.IsCollectionDue && !_isUnderWay)
            {
                _gauge.OnCollectionStarted(now);

                // Collect in the background, so that the process keeps running.
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false, compacting: false);
            }

            return reading;
        }
    }

    private GCMemoryInfo? TakeEndedCollection()
    {
        // The count increases when a collection starts. Query the details only after that, because the query allocates.
        var begun = GC.CollectionCount(GC.MaxGeneration);
        _isUnderWay |= begun != _begun;
        _begun = begun;
        if (!_isUnderWay)
        {
            return null;
        }

        var (blocking, background) = (GC.GetGCMemoryInfo(GCKind.FullBlocking), GC.GetGCMemoryInfo(GCKind.Background));
        var ended = blocking.Index > background.Index ? blocking : background;
        if (ended.Index == _ended)
        {
            return null;
        }

        (_isUnderWay, _ended) = (false, ended.Index);
        _plan = MemoryPlan.OfProcess(limitBytes);
        return ended;
    }
}
