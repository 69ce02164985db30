namespace OrleansStore.Buckets.Replicas;

/// <summary>The subject of a <see cref="CutRequest"/>. The values are part of the wire format: append only, and 0 is never valid.</summary>
internal enum CutQuery : byte
{
    /// <summary>The prepared parts, ordered by id.</summary>
    Prepared = 1,

    /// <summary>Whether the bucket had voted yes on each of some attempts.</summary>
    Votes = 2,

    /// <summary>A page of the records of all namespaces.</summary>
    Records = 3,

    /// <summary>The committed parts of which other participants may not know the outcome, ordered by id.</summary>
    Unfinished = 4,

    /// <summary>The end of the log. It is valid only with <see cref="CutRequest.WholeLog"/>.</summary>
    LogEnd = 5,

    /// <summary>
    /// The keys of the changes from a revision up to the cut, in the order of the history. With parts, the changes that their commit makes. It needs feature
    /// level 7.
    /// </summary>
    Changes = 6,

    /// <summary>The records of the first of some keys, with a tombstone for each missing one. It needs feature level 7.</summary>
    Lookup = 7,
}
