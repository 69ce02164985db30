using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests.Steps;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Jobs;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests;

/// <summary>Determines the outcome of a write, and makes it final.</summary>
/// <param name="key">A key of the write.</param>
/// <param name="requestId">The id that its answer, or the error, named.</param>
/// <param name="firstSent">
/// The time of the first attempt of a write with a caller-supplied id; null if it is unknown. Without it, an id that the bucket does not remember yields
/// <see cref="OutcomeStatus.Expired"/> once the bucket has forgotten any id. Session ids do not need it.
/// </param>
internal sealed class GetOutcomeRequest(StoreKey key, RequestId requestId, WallTime? firstSent) : DataRequest<StoreReply<OutcomeResult>>
{
    public StoreKey Key => key;

    public RequestId RequestId => requestId;

    public WallTime? FirstSent => firstSent;

    public override string OperationName => "outcome";

    public override ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        key.IsDefault ? throw new ArgumentException("An outcome query needs a key.")
        : requestId.Form == RequestIdForm.None ? throw new ArgumentException("An outcome query needs the id of the write.")
        : firstSent is { IsStorable: false } ? throw new ArgumentOutOfRangeException(null, firstSent, "The time of the first attempt is out of range.")
        : base.ValidateAsync(router, context, cancellationToken);

    public override void RequireAccess(AccessCheck access)
    {
        access.OwnId(requestId);
        if (QueueKeys.NameOf(key) is null)
        {
            access.Record(StoreAction.SettleOutcome, key);
        }
        else
        {
            access.OutcomeInQueue(key);
        }
    }

    public override async ValueTask<StoreReply<OutcomeResult>> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        var reply = await (QueueKeys.NameOf(key) is { } queue
            ? SettleInQueueAsync(router, new QueueKeys(queue), context, cancellationToken)
            : router.BucketWriter.GetOutcomeAsync(key, requestId, firstSent, context, cancellationToken));
        return reply with { Result = QueueIntent.Explain(StepNote.Explain(reply.Result)) };
    }

    public override StoreReply<OutcomeResult> Mask(StoreReply<OutcomeResult> result, KeyspaceRouter router, in RequestContext context) =>
        result.Result.Result is { Refusal: not null } refused
            ? result with { Result = result.Result with { Result = RefusalMask.Apply(refused, router, context) } }
            : result;

    public override string StatusOf(StoreReply<OutcomeResult> result) => result.Result.Status.ToString();

    protected override StoreReply<OutcomeResult> Throttled(KeyspaceRouter router) =>
        new(router.BucketOf(key), requestId, new OutcomeResult(OutcomeStatus.Throttled));

    /// <summary>A request on a queue is remembered at the key that it names, or else at its anchor.</summary>
    private async ValueTask<StoreReply<OutcomeResult>> SettleInQueueAsync(
        KeyspaceRouter router, QueueKeys queue, RequestContext context, CancellationToken cancellationToken)
    {
        var started = router.Now;
        var reply = await router.BucketWriter.GetOutcomeAsync(key, requestId, firstSent, context, cancellationToken);
        var outcome = reply.Result;
        if (outcome.Status is OutcomeStatus.NeverApplied or OutcomeStatus.Expired)
        {
            var anchor = QueueIntent.AnchorOf(queue, requestId, context.Principal);
            var atAnchor = await router.BucketWriter.GetOutcomeAsync(anchor, requestId, firstSent, context.After(router.Now - started), cancellationToken);
            outcome = atAnchor.Result.Status == OutcomeStatus.NeverApplied ? outcome : atAnchor.Result;
        }

        // At feature level 9, a request has other ids, which only its content would reveal.
        if (DerivedIds.IsReservation(outcome) || (outcome.Status == OutcomeStatus.NeverApplied && !router.Environment.KnowsIntents))
        {
            outcome = new OutcomeResult(OutcomeStatus.Expired);
        }

        return reply with { Result = outcome };
    }
}
