namespace OrleansStore;

/// <content>Writes that a lock protects.</content>
public sealed partial class Guard
{
    /// <summary>
    /// Creates a guard that requires the lock to be held under this token. Otherwise the write fails with <see cref="WriteStatus.LockLost"/>.
    /// </summary>
    /// <exception cref="ArgumentException">The token does not identify a holder.</exception>
    public static Guard HoldsLock(LockToken token) => HoldsLock(token.Name.IsDefault ? default : token.Key);

    /// <summary>Creates a guard that requires this entry of the wait queue to hold the lock.</summary>
    /// <param name="place">The key of a <see cref="LockToken"/> with a fence.</param>
    /// <exception cref="ArgumentException"><paramref name="place"/> is not the key of a holder's queue entry.</exception>
    public static Guard HoldsLock(StoreKey place) => LockToken.IsPlace(place) && LockToken.OfKey(place).Fence != Revision.None
        ? new Guard(GuardKind.HoldsLock, place, [], default)
        : throw new ArgumentException("A fenced write needs the token of a lock holder.", nameof(place));
}
