namespace OrleansStore.Storage.Databases;

/// <summary>
/// One uninterrupted period of holding a claim. It can expire locally and be extended again, because no other silo treats the claim as gone while its row
/// exists.
/// </summary>
internal sealed class ClaimTerm(ClaimId id)
{
    private long _heldUntil;

    public ClaimId Id => id;

    /// <summary>Whether the term has ended. No new work may start under an ended term.</summary>
    public bool HasEnded => Volatile.Read(ref _heldUntil) == long.MinValue;

    /// <summary>Returns whether the last renewal is still valid according to this process's clock.</summary>
    public bool IsHeldAt(MonotonicTime now) => now.Ticks < Volatile.Read(ref _heldUntil);

    /// <summary>Extends the term after a renewal. An older renewal never shortens it.</summary>
    public void Extend(MonotonicTime until) => Volatile.Write(ref _heldUntil, Math.Max(until.Ticks, Volatile.Read(ref _heldUntil)));

    /// <summary>Ends the term permanently, because the claim is gone or about to be released.</summary>
    public void End() => Volatile.Write(ref _heldUntil, long.MinValue);
}
