using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Replicas.Resources;

/// <summary>The monotonic clock and the wall clock of the process.</summary>
internal sealed class SiloClock(TimeProvider time)
{
    /// <summary>The source of both clocks, for timers and delays.</summary>
    public TimeProvider Time => time;

    public MonotonicTime Now => new(time.GetElapsedTime(0).Ticks);

    public WallTime Wall => new(time.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>Reads both clocks, for an input of a replica.</summary>
    public ReplicaTime Read() => new(Now, Wall);
}
