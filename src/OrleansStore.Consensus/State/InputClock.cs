using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus.State;

/// <summary>The time of the input that is being processed, as read by the driver.</summary>
internal sealed class InputClock(MonotonicTime start)
{
    // Invariant: never decreases.
    public MonotonicTime Now { get; private set; } = start;

    public void AdvanceTo(MonotonicTime now)
    {
        Invariant.Check(now >= Now, $"the clock went back from {Now} to {now}");
        Now = now;
    }
}
