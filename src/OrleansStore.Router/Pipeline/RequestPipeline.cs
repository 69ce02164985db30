using System.Diagnostics;
using System.Runtime.CompilerServices;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Pooling;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Tracing;

namespace OrleansStore.Service.Pipeline;

/// <summary>The one way into a keyspace. Every request is authenticated, validated, authorized, admitted, metered and routed, in that order.</summary>
/// <remarks>Safe for concurrent use.</remarks>
internal sealed class RequestPipeline(KeyspaceRouter router)
{
    // The rest of the timeout lets a refusal reach the caller.
    private const double ValidationShare = 0.8;

    public AccessGate Gate { get; } = new(router);

    /// <inheritdoc cref="IStoreService.ExecuteAsync"/>
    public ValueTask<TResult> ExecuteAsync<TResult>(StoreRequest<TResult> request, RequestContext context, CancellationToken cancellationToken) =>
        StartSpan(request, context) is { } span ? TraceAsync(request, span, context, cancellationToken) : RunAsync(request, context, cancellationToken);

    /// <summary>Opens a watch. The watch hub admits and meters it, because it knows when watches end.</summary>
    public IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        return new GuardedWatch(router, Gate, RevisionToken.Resolve(request), context).Open(cancellationToken);
    }

    /// <summary>Continues the trace of a front, or that of an application which calls the store in its own process.</summary>
    private TraceSpan? StartSpan(GuardedRequest request, in RequestContext context) =>
        context.Trace is { } parent ? parent.StartChild("pipeline", request.AuditName)
        : StoreActivities.IsOn && Activity.Current is { Recorded: true, IsStopped: false } host && context.Principal is not InternalPrincipal
        ? TraceSpan.StartRequest("pipeline", ActivityKind.Internal, host.Context, router.Datacenter, isExplained: false, router.Time)
        : null;

    private async ValueTask<TResult> TraceAsync<TResult>(
        StoreRequest<TResult> request, TraceSpan span, RequestContext context, CancellationToken cancellationToken)
    {
        span.SetTag(StoreActivities.OperationTag, request.AuditName).SetTag(StoreActivities.KeyspaceTag, router.CheckedKeyspace.Name);
        var (status, isError) = ("CallerGaveUp", false);
        try
        {
            var result = await RunAsync(request, context with { Trace = span }, cancellationToken);
            status = request.StatusOf(result);
            isError = status is nameof(WriteStatus.Unavailable) or nameof(WriteStatus.OutcomeUnknown) or nameof(WriteStatus.Throttled);
            return result;
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            // The message may contain a key, so only the code is recorded.
            status = failure is StoreException refusal ? refusal.Code.ToString() : failure.GetType().Name;
            isError = failure is not (StoreException { IsTransient: false } or ArgumentException);
            throw;
        }
        finally
        {
            span.End(status, isError);
        }
    }

    [AsyncMethodBuilder(typeof(PooledAsync<>))]
    private async ValueTask<TResult> RunAsync<TResult>(StoreRequest<TResult> request, RequestContext context, CancellationToken cancellationToken)
    {
        context = await Gate.EnterAsync(request, context, cancellationToken);
        var validation = router.Environment.KnowsBuckets || !request.UsesRecords
            ? request.ValidateAsync(router, context, cancellationToken)
            : ValidateWithBucketsAsync(request, context, cancellationToken);
        if (!validation.IsCompleted && request.UsesRecords && context.Timeout > TimeSpan.Zero && context.Timeout <= router.Options.MaxTimeout)
        {
            context = await AwaitValidationAsync(validation.AsTask(), context);
        }
        else
        {
            await validation;
        }

        context = await Gate.AuthorizeAsync(request, context, cancellationToken);
        if (request.ChangeDescription is not null)
        {
            return await ChangeAsync(request, context, cancellationToken);
        }

        Gate.Audit.ReportUse(request, context);
        if (request.UsesRecords && context.Principal is not InternalPrincipal)
        {
            request.RequireOpen(router);
        }

        Ticket ticket = default;
        if (request is DataRequest<TResult> data)
        {
            var admission = data.AdmitAsync(router, context, cancellationToken);
            MonotonicTime? queuedAt = admission.IsCompleted ? null : router.Now;
            ticket = await admission;
            context = queuedAt is { } since ? context.After(router.Now - since) : context;
            if (ticket.Refusal is { } reason)
            {
                Count(context, request.OperationName!, nameof(WriteStatus.Throttled), TimeSpan.Zero);
                return data.Refuse(router, reason);
            }
        }

        if (request.MayWaitLong)
        {
            return await SuperviseAsync(request, ticket, context, cancellationToken);
        }

        var routed = MeterAndRouteAsync(request, ticket, context, cancellationToken);
        return request.OutlivesCaller ? await routed.AsTask().WaitAsync(cancellationToken) : await routed;
    }

    private async ValueTask ValidateWithBucketsAsync<TResult>(StoreRequest<TResult> request, RequestContext context, CancellationToken cancellationToken)
    {
        var (environment, limit) = (router.Environment, router.Options.MaxTimeout);
        await environment.RequireBucketsAsync(context.Timeout > TimeSpan.Zero && context.Timeout < limit ? context.Timeout : limit, cancellationToken);
        await request.ValidateAsync(router, context, cancellationToken);
    }

    /// <summary>Charges the waits for a level or a topology to the timeout of the request. A validation changes nothing, so it can be abandoned.</summary>
    /// <returns>The context, with the time that is left.</returns>
    private async ValueTask<RequestContext> AwaitValidationAsync(Task validation, RequestContext context)
    {
        var (started, expiry) = (router.Now, new TaskCompletionSource());
        using var timer = router.Time.CreateTimer(_ => expiry.TrySetResult(), null, context.Timeout * ValidationShare, Timeout.InfiniteTimeSpan);
        if (await Task.WhenAny(validation, expiry.Task) != validation)
        {
            // A later refusal has no caller any more.
            _ = validation.ContinueWith(static ended => ended.Exception, TaskScheduler.Current);
            throw router.Environment.CreateTimeout();
        }

        await validation;
        return context.After(router.Now - started);
    }

    /// <summary>Performs an administrative change, and reports its outcome to the audit log. Such requests are not throttled.</summary>
    private async ValueTask<TResult> ChangeAsync<TResult>(StoreRequest<TResult> request, RequestContext context, CancellationToken cancellationToken)
    {
        // This remains if the caller stops waiting, because the change may still take effect.
        ErrorCode? error = ErrorCode.OutcomeUnknown;
        try
        {
            var result = await MeterAndRouteAsync(request, ticket: default, context, cancellationToken);
            error = request.ErrorOf(result);
            return result;
        }
        catch (Exception failure) when (failure is StoreException or ArgumentException)
        {
            error = (failure as StoreException)?.Code ?? ErrorCode.BadRequest;
            throw;
        }
        finally
        {
            Gate.Audit.ReportChange(request, context, request.ChangeDescription!, error);
        }
    }

    private async ValueTask<TResult> SuperviseAsync<TResult>(
        StoreRequest<TResult> request, Ticket ticket, RequestContext context, CancellationToken cancellationToken)
    {
        using var waiter = request.IsLockWaiter ? router.Environment.Client.Waits?.AdmitWaiter(router.Map.Keyspace) : null;
        using var supervision = new Supervision(Gate, request, context, cancellationToken);
        (request as SupervisedRequest<TResult>)?.Supervision = supervision;
        try
        {
            return await MeterAndRouteAsync(request, ticket, context, supervision.Token);
        }
        catch (OperationCanceledException) when (supervision.Refusal is { } refusal)
        {
            throw supervision.HasSentChange
                ? new StoreException(ErrorCode.OutcomeUnknown, $"The write may or may not take effect. {refusal.Message}", isTransient: true)
                : refusal.ToException();
        }
    }

    [AsyncMethodBuilder(typeof(PooledAsync<>))]
    private async ValueTask<TResult> MeterAndRouteAsync<TResult>(
        StoreRequest<TResult> request, Ticket ticket, RequestContext context, CancellationToken cancellationToken)
    {
        var (started, status, readBytes) = (router.Now, "CallerGaveUp", 0);
        try
        {
            var result = request.Mask(await request.RouteAsync(router, context, cancellationToken), router, context);

            // The silo may have found its store only during the request, and a position without a store has no token.
            _ = context.Seen?.TryBind(router.Status.StoreId);
            (status, readBytes) = (request.StatusOf(result), request.ReadBytesOf(result));
            return result;
        }
        catch (StoreException refusal)
        {
            status = refusal.Code.ToString();
            throw;
        }
        finally
        {
            var wasServed = status is nameof(WriteStatus.Applied) or nameof(ReadStatus.Found) or nameof(ReadStatus.NotFound);
            router.Environment.Admission.Exit(ticket, wasServed, readBytes);
            if (request.OperationName is { } operation)
            {
                Count(context, operation, status, router.Now - started);
            }
        }
    }

    private void Count(in RequestContext context, string operation, string status, TimeSpan duration)
    {
        router.Metrics.CountRequest(operation, status, duration);
        if (context.Principal is not InternalPrincipal)
        {
            router.Metrics.Totals.Count(operation, status, duration);
        }
    }
}
