namespace OrleansStore.Service.Replicas.Turns;

/// <summary>The requests that one call carries to the actor of a bucket. Further requests join it until the call arrives.</summary>
/// <remarks>The lock of its <see cref="RequestInbox"/> guards the mutable members.</remarks>
internal sealed class RequestBatch(RequestInbox inbox, IRequestActor actor)
{
    public RequestInbox Inbox => inbox;

    public IRequestActor Actor => actor;

    public List<HostInput.Request> Requests { get; } = [];

    /// <summary>The calls that were sent together with this one; null until it is sent.</summary>
    public ActorCourier.Round? Round { get; set; }
}
