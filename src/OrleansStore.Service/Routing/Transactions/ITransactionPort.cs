using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;

namespace OrleansStore.Service.Routing.Transactions;

/// <summary>What a transaction over several buckets needs of the router, within the time of its caller.</summary>
internal interface ITransactionPort
{
    /// <summary>The answer where others were always in the way.</summary>
    WriteResult Throttled { get; }

    /// <summary>Draws the number of an attempt.</summary>
    UInt128 CreateAttempt();

    /// <summary>The time of a bucket, as far as is known.</summary>
    WallTime TimeOf(BucketId bucket);

    /// <summary>Notes the time of a bucket, which may be ahead of all clocks.</summary>
    void LearnTime(BucketId bucket, WallTime time);

    /// <summary>Whether a majority of a bucket's voters can be reached from here. Only a guess at whether it answers.</summary>
    bool IsInReach(BucketId bucket);

    /// <summary>Asks a bucket.</summary>
    ValueTask<Vote> AskAsync(BucketId bucket, BucketCommand command, bool waits);

    /// <summary>Begins to tell all buckets how an attempt ends; nobody waits for that.</summary>
    void Tell(SplitTransaction split, PartId[] ids, PartVerdict verdict);

    /// <summary>Has the leases that a share names made known in its bucket.</summary>
    /// <returns>Why that is not possible; null where another attempt may succeed.</returns>
    ValueTask<WriteResult?> OpenLeasesAsync(TransactionShare share);

    /// <summary>Waits before the next attempt.</summary>
    /// <returns>False where no time is left for it.</returns>
    ValueTask<bool> PauseAsync(int attempt);
}
