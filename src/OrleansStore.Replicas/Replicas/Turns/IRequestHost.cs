namespace OrleansStore.Service.Replicas.Turns;

/// <summary>The host of a replica, as its actor sees it. Safe for concurrent use.</summary>
internal interface IRequestHost
{
    /// <summary>Whether the replica is neither in memory nor about to be loaded.</summary>
    bool IsIdle { get; }

    /// <summary>Posts the requests of a batch to the mailbox, unless that has happened already.</summary>
    void Accept(RequestBatch batch);
}
