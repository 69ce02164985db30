namespace OrleansStore.Client.Retries;

/// <summary>Classifies an endpoint's health from the result of one request.</summary>
internal enum Blame
{
    /// <summary>The endpoint is healthy.</summary>
    None = 1,

    /// <summary>Inconclusive: the caller cancelled, or the whole store is short of a resource.</summary>
    Undecided = 2,

    /// <summary>The endpoint did not serve the request in time. After several such results in a row it is skipped.</summary>
    Slow = 3,

    /// <summary>The endpoint is unreachable, breaks connections, or is not a store. It is skipped at once.</summary>
    Broken = 4,
}
