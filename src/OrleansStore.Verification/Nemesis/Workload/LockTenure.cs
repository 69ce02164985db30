namespace OrleansStore.Verification.Nemesis.Workload;

/// <summary>
/// The period in which a client held a lock, according to the responses it received. Only the holder writes it; read it after the holder has stopped.
/// </summary>
/// <param name="fence">The fencing token of the holder.</param>
/// <param name="requestedAt">The send time of the request whose response first reported the lock as held.</param>
/// <param name="heldFrom">The time at which that response arrived.</param>
internal sealed class LockTenure(ulong fence, TimeSpan requestedAt, TimeSpan heldFrom)
{
    public ulong Fence => fence;

    public TimeSpan RequestedAt => requestedAt;

    public TimeSpan HeldFrom { get; } = heldFrom;

    /// <summary>The time until which the holder may rely on the lock, or the time of its release if that was earlier.</summary>
    public TimeSpan BelievedUntil { get; set; } = heldFrom;

    /// <summary>The revisions of the writes that the lock protected and the store acknowledged.</summary>
    public List<ulong> Writes { get; } = [];
}
