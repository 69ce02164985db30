namespace OrleansStore.Buckets.Replicas;

/// <summary>The status of a history read. The values are part of the wire format: append only, 0 is never valid.</summary>
public enum HistoryAnswerStatus : byte
{
    /// <summary>It was read.</summary>
    Read = 1,

    /// <summary>The first requested revision is no longer in the history.</summary>
    Compacted = 2,

    /// <summary>The replica cannot be read now.</summary>
    Unavailable = 3,
}
