namespace OrleansStore.Storage;

/// <summary>
/// A claim is the ownership lease that allows one activation to act for its replica (invariant "one writer per replica"). Two activations of a replica never
/// hold it at the same time, even in different processes.
/// </summary>
/// <remarks>
/// Fencing writes is not enough, because votes, heartbeat responses and reads are also promises. All times are readings of the monotonic clock that the storage
/// was opened with. Checking the claim needs no database round trip. Safe for concurrent use.
/// </remarks>
public interface IReplicaClaim
{
    /// <summary>
    /// The time since which no other process has acted for the replica. This process does not know the promises of an earlier holder, so a voter grants no vote
    /// until one lease duration after this time (invariant "lease safety"). Valid only after <see cref="WaitAsync"/>.
    /// </summary>
    MonotonicTime HeldSince { get; }

    /// <summary>Returns whether the activation may send a message or answer a read at this time.</summary>
    /// <param name="now">A clock reading taken after the message or result was computed and before it is sent.</param>
    bool IsHeldAt(MonotonicTime now);

    /// <summary>Waits until the claims of all earlier holders in other processes have been released or have expired.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="StoreException">
    /// <see cref="ErrorCode.WriterFenced"/> if a newer writer was opened. <see cref="ErrorCode.Closed"/> or another code if the storage was closed or failed.
    /// </exception>
    ValueTask WaitAsync(CancellationToken cancellationToken);
}
