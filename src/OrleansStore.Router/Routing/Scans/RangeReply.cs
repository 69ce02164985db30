using System.Collections.Immutable;

namespace OrleansStore.Service.Routing.Scans;

/// <summary>The records of a range in one bucket, all of one revision.</summary>
/// <param name="Status"><see cref="ReadStatus.Found"/> if the range was read, even if it is empty; otherwise the reason for the failure.</param>
/// <param name="Records">The first records of the range, in key order.</param>
internal sealed record RangeReply(ReadStatus Status, ImmutableArray<StoreRecord> Records)
{
    /// <summary>The number of records in the whole range at <see cref="Revision"/>.</summary>
    public long Count { get; init; }

    /// <summary>Whether a limit has left out records.</summary>
    public bool More => Records.Length < Count;

    /// <summary>The revision that the records show.</summary>
    public Revision Revision { get; init; }

    /// <summary>The revision of the bucket when the read began. It is set whenever a replica has answered.</summary>
    public Revision CurrentRevision { get; init; }

    /// <summary>The oldest revision that can be read. It is set whenever a replica has answered.</summary>
    public Revision OldestRevision { get; init; }

    /// <summary>The suggested delay before a retry; null if there is none.</summary>
    public TimeSpan? RetryAfter { get; init; }
}
