namespace OrleansStore.Service.Memory;

/// <summary>One measurement of the memory of this process.</summary>
/// <param name="State">The memory pressure.</param>
/// <param name="IsCollecting">Whether there is so much garbage that writes must wait for a collection.</param>
/// <param name="Usage">The live size and the limit.</param>
public sealed record MemoryReading(MemoryState State, bool IsCollecting, MemoryUsage Usage)
{
    /// <summary>The reading of a process whose memory is not measured.</summary>
    public static readonly MemoryReading Unlimited = new(MemoryState.Ample, IsCollecting: false, new MemoryUsage(0, long.MaxValue));

    /// <summary>The status with which writes are refused; null if they are accepted.</summary>
    public WriteStatus? RefusesWritesWith => IsCollecting ? WriteStatus.Throttled : State >= MemoryState.Full ? WriteStatus.MemoryFull : null;
}
