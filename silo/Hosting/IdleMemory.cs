using OrleansStore.Service.Replicas;

namespace OrleansStore.Silo.Hosting;

/// <summary>
/// Returns memory to the operating system when the process becomes idle. A runtime that allocates nothing never collects, so it would keep the memory of its
/// last busy period.
/// </summary>
internal sealed class IdleMemory : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly IdleDetector _rest = new();
    private readonly Func<IEnumerable<BucketActivity>> _activity;
    private readonly ITimer _timer;

    /// <param name="activity">Returns the bucket activity of each datacenter in the process.</param>
    /// <param name="time">Schedules the checks.</param>
    public IdleMemory(Func<IEnumerable<BucketActivity>> activity, TimeProvider time)
    {
        _activity = activity;
        _timer = time.CreateTimer(_ => Check(), null, Interval, Interval);
    }

    public void Dispose() => _timer.Dispose();

    private void Check()
    {
        var all = _activity().Aggregate(static (sum, next) => new BucketActivity(sum.InMemory + next.InMemory, sum.Awake + next.Awake));
        if (_rest.IsCollectionDue(all, GC.GetTotalAllocatedBytes(), GC.GetTotalMemory(forceFullCollection: false)))
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        }
    }
}
