namespace OrleansStore.Discovery.Model;

/// <summary>How recent the answer to a query must be, and whether the query waits for a change. The default is linearizable and does not wait.</summary>
internal readonly record struct RegistryQuery
{
    /// <summary>Whether this process may answer from what it knows, without asking the leader.</summary>
    public bool AllowStale { get; init; }

    /// <summary>The index of an earlier answer. The query waits until its subject has changed after that. Zero means no waiting.</summary>
    public ulong AfterIndex { get; init; }

    /// <summary>The longest wait, in addition to the timeout of the request. The query then returns the unchanged state.</summary>
    public TimeSpan Wait { get; init; }
}
