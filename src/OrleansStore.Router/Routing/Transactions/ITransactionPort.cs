using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Parts;
using OrleansStore.Service.Routing.Claims;

namespace OrleansStore.Service.Routing.Transactions;

/// <summary>The router operations that a cross-bucket transaction uses, bounded by the caller's timeout.</summary>
internal interface ITransactionPort
{
    /// <summary>The result if every attempt conflicted with other transactions.</summary>
    WriteResult Throttled { get; }

    /// <summary>Generates an attempt id. All ids of a transaction have the same age.</summary>
    UInt128 CreateAttempt();

    /// <summary>The time of a bucket, as far as is known.</summary>
    WallTime TimeOf(BucketId bucket);

    /// <summary>Notes the time of a bucket, which may be ahead of all clocks.</summary>
    void LearnTime(BucketId bucket, WallTime time);

    /// <summary>Whether a majority of a bucket's voters is reachable. This does not guarantee that the bucket responds.</summary>
    bool IsInReach(BucketId bucket);

    /// <summary>Sends a command to a bucket and returns its vote.</summary>
    ValueTask<Vote> AskAsync(TransactionShare share, BucketCommand command, bool waits);

    /// <summary>Starts to send the decision on an attempt to all participants, without waiting.</summary>
    void SendDecision(SplitTransaction split, PartId[] ids, PartVerdict verdict);

    /// <summary>Registers the leases that a share names in its bucket.</summary>
    /// <returns>The failure; null if another attempt may succeed.</returns>
    ValueTask<WriteResult?> OpenLeasesAsync(TransactionShare share);

    /// <inheritdoc cref="ClaimRun.TryAcquireAsync"/>
    Task<WriteResult?> AcquireClaimsAsync(ClaimRun claims, BucketId bucket, NeededClaims needed, Predicate<StoreKey> isWritten);

    /// <summary>Waits before the next attempt.</summary>
    /// <returns>False if no time is left for it, or the plan is outdated.</returns>
    ValueTask<bool> PauseAsync(int attempt);
}
