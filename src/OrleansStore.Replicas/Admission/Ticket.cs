namespace OrleansStore.Service.Admission;

/// <summary>The answer of the <see cref="FairGate"/>. Unless it is a refusal, it must be returned once. The default value holds nothing.</summary>
/// <param name="Lane">The lane that counts the request.</param>
/// <param name="Cost">Its share of the window.</param>
/// <param name="Overflow">Its slot, if all ordinary ones were taken.</param>
internal readonly record struct Ticket(Lane? Lane, int Cost, IDisposable? Overflow)
{
    public MonotonicTime Started { get; init; }

    /// <summary>
    /// Whether the request must first go to the back of the thread pool's queue. A read that completes on its own thread would otherwise never fill its
    /// window, and requests that start each other would keep a thread from all other work.
    /// </summary>
    public bool MustYield { get; init; }

    /// <summary>The message for a request that must not run.</summary>
    public string? Refusal { get; init; }
}
