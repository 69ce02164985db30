namespace OrleansStore.Service.Replicas.Turns;

/// <summary>An activation through which the requests of its replica pass. Both methods can be called from any thread, and neither blocks.</summary>
internal interface IRequestActor
{
    /// <summary>Gives the activation the host whose replica it owns.</summary>
    /// <returns>False if requests must go straight to the mailbox.</returns>
    bool TryAdopt(IRequestHost host);

    /// <summary>Calls the actor, which passes the batch to its host. The call may be lost without notice.</summary>
    void Send(RequestBatch batch);
}
