namespace OrleansStore.Service.Replicas.Turns;

/// <summary>Gathers the requests of one bucket on their way through its actor to its mailbox. Safe for concurrent use.</summary>
/// <remarks>
/// Invariant: each request reaches the mailbox once and in order. The inbox keeps a batch until it is posted, so a call that is lost, late or repeated
/// cannot change that. Without an actor, requests go straight to the mailbox, and the host then activates one.
/// </remarks>
internal sealed class RequestInbox(IRequestHost host, Mailbox mailbox, ActorCourier courier, int maxRequests)
{
    private readonly Lock _gate = new();
    private IRequestActor? _actor;
    private RequestBatch? _open;
    private bool _wasOpenAtLastCheck;

    public IRequestHost Host => host;

    /// <summary>Adds a request, unless the mailbox is full. Its limit does not grow with the bucket's slots (invariant "everything is bounded").</summary>
    /// <param name="request">The request.</param>
    /// <param name="isInActor">Whether the bucket's actor makes this call, so that the request has passed through it already.</param>
    public bool TryAdd(HostInput.Request request, bool isInActor)
    {
        if (!mailbox.TryAdmit(maxRequests))
        {
            return false;
        }

        RequestBatch? begun = null;
        lock (_gate)
        {
            if (_actor is null || isInActor)
            {
                mailbox.Post(request);
                return true;
            }

            _open ??= begun = new RequestBatch(this, _actor);
            _open.Requests.Add(request);
        }

        if (begun is not null)
        {
            courier.Send(begun);
        }

        return true;
    }

    /// <summary>Sets the actor of the loaded replica, or null when it is unloaded. The requests that were under way to the last one are posted.</summary>
    public void UseActor(IRequestActor? actor)
    {
        RequestBatch? open;
        lock (_gate)
        {
            (_actor, open) = (actor, _open);
            PostOpen();
        }

        EndDelivery(open);
    }

    /// <summary>Makes a batch part of a round, unless it has been posted already.</summary>
    public bool TryJoin(RequestBatch batch, ActorCourier.Round round)
    {
        lock (_gate)
        {
            batch.Round = _open == batch ? round.Join() : null;
            return batch.Round is not null;
        }
    }

    /// <inheritdoc cref="IRequestHost.Accept"/>
    /// <returns>False if the batch was posted before.</returns>
    public bool Deliver(RequestBatch batch)
    {
        lock (_gate)
        {
            if (_open != batch)
            {
                return false;
            }

            PostOpen();
        }

        EndDelivery(batch);
        return true;
    }

    /// <summary>Posts a batch that was already under way at the previous call of this method, and returns whether there was one.</summary>
    public bool DeliverOverdue()
    {
        RequestBatch? overdue;
        lock (_gate)
        {
            (overdue, _wasOpenAtLastCheck) = (_wasOpenAtLastCheck ? _open : null, _open is not null);
        }

        if (overdue is not null)
        {
            Deliver(overdue);
        }

        return overdue is not null;
    }

    private void PostOpen()
    {
        if (_open is { } batch)
        {
            (_open, _wasOpenAtLastCheck) = (null, false);
            foreach (var request in batch.Requests)
            {
                mailbox.PostInBatch(request);
            }
        }
    }

    private void EndDelivery(RequestBatch? batch)
    {
        if (batch is not null)
        {
            (batch.Round ?? courier.BeginRound()).Leave();
        }
    }
}
