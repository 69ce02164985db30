using System.Runtime.CompilerServices;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Pipeline;

/// <summary>A watch that is authorized when it opens, and for as long as it runs.</summary>
internal sealed class GuardedWatch(KeyspaceRouter router, AccessGate gate, WatchRequest request, RequestContext context) : GuardedRequest
{
    // How long a watch waits for an empty folder to find its store.
    private static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(5);

    public override string AuditName => "watch";

    public override void RequireEntry(AccessCheck access) => access.Client();

    public override void RequireAccess(AccessCheck access)
    {
        var range = request.Range;
        access.Records(StoreAction.Watch, range.Namespace, request.Prefix.IsEmpty ? range.CommonPrefix : request.Prefix, range.Start, range.End);
    }

    /// <summary>Opens the watch. A refusal that has to wait for a newer table is thrown by the first step of the enumeration, and all others at once.</summary>
    public IAsyncEnumerable<WatchEvent> Open(CancellationToken cancellationToken)
    {
        var opening = OpenAsync(cancellationToken);
        if (opening.IsCompleted)
        {
            opening.GetAwaiter().GetResult();
        }

        return RunAsync(opening, cancellationToken);
    }

    private async Task<IAsyncEnumerable<WatchEvent>> OpenAsync(CancellationToken cancellationToken)
    {
        await gate.EnterAsync(this, context, cancellationToken);
        if (request.Range.IsEmpty)
        {
            throw new StoreException(ErrorCode.BadRequest, "The range to watch is empty: no key can be in it.");
        }

        await router.Environment.RequireBucketsAsync(StoreTimeout, cancellationToken);
        if (RevisionWatch.Handles(request))
        {
            RevisionWatch.Validate(router, request);
        }

        await gate.AuthorizeAsync(this, context, cancellationToken);
        gate.Audit.ReportUse(this, context);
        if (context.Principal is not InternalPrincipal)
        {
            router.RequireOpen();
        }

        return RevisionWatch.Handles(request)
            ? RevisionWatch.RunAsync(router, request, context, cancellationToken)
            : router.Watches.Open(request, cancellationToken);
    }

    private async IAsyncEnumerable<WatchEvent> RunAsync(
        Task<IAsyncEnumerable<WatchEvent>> opening, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var source = await opening;
        using var supervision = new Supervision(gate, this, context, cancellationToken);
        await using var events = source.GetAsyncEnumerator(supervision.Token);
        while (true)
        {
            bool hasNext;
            try
            {
                // The source completes on the caller's scheduler, so this continues there without being queued a second time.
                hasNext = await events.MoveNextAsync().ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (supervision.Refusal is not null)
            {
                hasNext = false;
            }

            // The periodic check alone would deliver changes for a moment after the right has ended.
            await supervision.CheckAsync();
            if (supervision.Refusal is { } refusal)
            {
                throw refusal.ToException();
            }

            if (!hasNext)
            {
                yield break;
            }

            yield return events.Current;
        }
    }
}
