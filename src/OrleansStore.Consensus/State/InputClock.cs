using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus.State;

/// <summary>The time of the input that is being processed, as read by the driver.</summary>
internal sealed class InputClock(MonotonicTime start)
{
    // Invariant: never decreases.
    public MonotonicTime Now { get; private set; } = start;

    /// <summary>Whether a proxy acts for the replica. An input would then be processed without the promises that the proxy has made.</summary>
    public bool IsParked { get; set; }

    public void AdvanceTo(MonotonicTime now)
    {
        Invariant.Check(!IsParked, "a parked replica gets no input");
        Invariant.Check(now >= Now, $"the clock went back from {Now} to {now}");
        Now = now;
    }
}
