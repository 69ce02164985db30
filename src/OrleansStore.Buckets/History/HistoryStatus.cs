namespace OrleansStore.Buckets.History;

/// <summary>Whether a history could be read.</summary>
public enum HistoryStatus
{
    /// <summary>All events from the requested revision on were available.</summary>
    Available = 1,

    /// <summary>The requested revision has been dropped. The reader must read the records instead and continue from their revision.</summary>
    Compacted = 2,
}
