namespace OrleansStore.Service.Routing.Calls;

/// <summary>The effect of one attempt's result on the request.</summary>
internal enum AttemptVerdict
{
    /// <summary>The request has its answer.</summary>
    Settled = 1,

    /// <summary>The attempt changed nothing, because the replica is not the leader. Retry at the leader.</summary>
    NotLeader = 2,

    /// <summary>The attempt changed nothing, because it did not arrive or found no leader in time. Retry at another replica.</summary>
    NotServed = 3,

    /// <summary>The attempt changed nothing, because a limit was reached. Retry after a pause.</summary>
    Throttled = 4,

    /// <summary>The attempt may have taken effect, or may still do so. Retry with the same id.</summary>
    Lost = 5,
}
