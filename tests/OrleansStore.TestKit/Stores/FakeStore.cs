using System.Collections.Immutable;
using OrleansStore.Service;
using OrleansStore.Service.Access;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Service.Work;
using RequestContext = OrleansStore.Service.RequestContext;

namespace OrleansStore.TestKit.Stores;

/// <summary>The base of the doubles that stand behind a front. It has no pipeline, and so neither access control nor admission.</summary>
internal abstract class FakeStore : IStoreService
{
    public string Datacenter { get; init; } = "dc1";

    public string? NotReadyReason
    {
        get => Readiness.NotReadyReason;
        set => Readiness = Readiness.Of(value);
    }

    public Readiness Readiness { get; set; } = Readiness.Ready;

    public string? Shortage { get; set; }

    public bool IsMemoryScarce => false;

    public virtual AccessControl? Access => null;

    public virtual AccessGate? Gate => null;

    public FairGate? Admission => null;

    public FanOut FanOut => FanOut.Narrow;

    public virtual ValueTask<TResult> ExecuteAsync<TResult>(StoreRequest<TResult> request, RequestContext context, CancellationToken cancellationToken) =>
        request is CompositeRequest<TResult> composite
            ? composite.RunAsync(this, context, cancellationToken)
            : new((Task<TResult>)AnswerAsync(request, context, cancellationToken));

    public virtual IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, RequestContext context, CancellationToken cancellationToken) =>
        throw new StoreException(ErrorCode.Unavailable, "This store does not support watches.");

    public virtual ValueTask<IStoreService> OpenKeyspaceAsync(string name, CancellationToken cancellationToken) =>
        throw new StoreException(ErrorCode.KeyspaceNotFound, "This store has only the default keyspace.");

    public virtual RouteHint? FindRoute(BucketId bucket) => null;

    public ValueTask RefreshRoutesAsync(CancellationToken cancellationToken) => default;

    public ValueTask<bool> AnnounceAsync(Uri address, CancellationToken cancellationToken) => new(true);

    public void PrepareToStop()
    {
        // No other datacenter needs to know.
    }

    /// <summary>Returns a task of the result type of the request.</summary>
    protected virtual Task AnswerAsync(GuardedRequest request, RequestContext context, CancellationToken cancellationToken) => request switch
    {
        KeepLeasesRequest keep => KeepAsync(keep.Leases, context, cancellationToken),
        EndpointsRequest => Task.FromResult(new StoreEndpoints(StoreId.None, Datacenter, [])),
        ListKeyspacesRequest => Task.FromResult(ImmutableArray<KeyspaceStatus>.Empty),
        StopAdviceRequest => Task.FromResult(StopAdvice.Unknown("This store gives no stop advice.")),
        AdvanceRevisionsRequest => throw new StoreException(ErrorCode.NotUpgraded, "This store cannot advance its revisions."),
        _ => throw new StoreException(ErrorCode.Unavailable, $"This store does not support the operation '{request.AuditName}'."),
    };

    private async Task<ImmutableArray<TimeSpan?>> KeepAsync(ImmutableArray<LeaseId> leases, RequestContext context, CancellationToken cancellationToken)
    {
        List<TimeSpan?> times = [];
        foreach (var lease in leases)
        {
            var kept = (await this.ReadAsync(lease.KeepAliveKey, ReadConsistency.Linearizable, context, cancellationToken)).Result;
            times.Add(kept.Record is { } record ? LeaseState.TimeToLiveOf(record.Value.Span) : kept.Status == ReadStatus.NotFound ? TimeSpan.Zero : null);
        }

        return [.. times];
    }
}
