using OrleansStore.Buckets.Parts;

namespace OrleansStore.Buckets.Replicas;

/// <summary>The answer to a <see cref="BucketRequest"/>: exactly one of the answers is set, the one that fits the request.</summary>
/// <param name="Token">The request's token.</param>
/// <param name="Write">The answer to a <see cref="WriteRequest"/>.</param>
/// <param name="Outcome">The answer to an <see cref="OutcomeRequest"/>.</param>
/// <param name="Read">The answer to a <see cref="ReadRequest"/>.</param>
/// <param name="Page">The answer to a <see cref="PageRequest"/>.</param>
/// <param name="Leader">The replica to try instead if the status is NotLeader, or <see cref="ReplicaId.None"/> if the leader is unknown.</param>
public readonly record struct BucketReply(
    ulong Token, WriteResult? Write = null, OutcomeResult? Outcome = null, ReadResult? Read = null, ScanPage? Page = null, ReplicaId Leader = default)
{
    /// <summary>The answer to a <see cref="HistoryRequest"/>.</summary>
    public HistoryAnswer? History { get; init; }

    /// <summary>The answer to a <see cref="PartRequest"/>.</summary>
    public Vote? Vote { get; init; }

    /// <summary>The answer to a <see cref="QueryRequest"/>.</summary>
    public WriteResult? Query { get; init; }

    /// <summary>The answer to a <see cref="CutRequest"/>.</summary>
    internal CutAnswer? Cut { get; init; }

    /// <summary>The memory of the records that were copied from tables. The receiving call or link disposes of it.</summary>
    internal IDisposable? Reservation { get; init; }

    /// <summary>The number of splits of the bucket, if it is above <see cref="BucketRequest.Splits"/>; otherwise 0.</summary>
    internal byte LaterSplits { get; init; }

    /// <summary>
    /// The replica's applied index when it answered, or <see cref="LogIndex.None"/> if unknown. Any replica that has applied this index reflects everything in
    /// the answer.
    /// </summary>
    public LogIndex Applied
    {
        get => Read?.AppliedIndex ?? Page?.AppliedIndex ?? field;
        init;
    }

    /// <summary>Whether the reply has an answer. If not, the replica failed while the request was in progress.</summary>
    public bool IsAnswer =>
        Write is not null || Outcome is not null || Read is not null || Page is not null || History is not null || Vote is not null || Query is not null
        || Cut is not null;
}
