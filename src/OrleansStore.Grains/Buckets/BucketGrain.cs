using System.Diagnostics.CodeAnalysis;
using Orleans.Concurrency;
using Orleans.Placement;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Access;
using OrleansStore.Grains.Placement;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Replicas.Turns;

namespace OrleansStore.Grains.Buckets;

/// <summary>A silo's replica of one bucket. The grains of the same bucket in the other clusters are the other members of its Raft group.</summary>
/// <remarks>
/// <para>The activation owns the replica. The replica is loaded only under an activation, and is closed when the grain deactivates. The grain deactivates
/// when the replica is unloaded. Orleans' idle collection is disabled, because it counts only grain calls, whereas a replica is kept busy by its peers.</para>
/// <para>Requests reach the loaded replica through <see cref="ServeAsync"/>, or through <see cref="ExecuteAsync"/> from another silo of the cluster.</para>
/// <para>The grain is reentrant, so that the replica can commit concurrent writes together. Its own mailbox orders them.</para>
/// </remarks>
[Reentrant, Immovable, BucketPlacement, CollectionAgeLimit(AlwaysActive = true)]
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer, and the replica may still cancel it after the deactivation.")]
internal sealed class BucketGrain(BucketGrains grains, SiloLocator locator, ILocalSiloDetails silo, ClusterClientGate clients)
    : Grain, IBucketGrain, IBucketReplicaGrain, IBucketRequestGrain, IBucketActivation, IRequestActor, IIncomingGrainCallFilter
{
    private const string OnlyForSilos = "Only the silos of the cluster may call a bucket grain. Use IStore or the HTTP API.";

    private static readonly DeactivationReason Unloaded = new(DeactivationReasonCode.ApplicationRequested, "The replica was unloaded.");

    // Ends the running calls when the replica is unloaded. Orleans deactivates a grain only after its calls have ended, and a call that waited for the next
    // activation to load the replica would never end.
    private readonly CancellationTokenSource _unloaded = new();

    // The replica's turns run outside the grain's scheduler, so the two flags need a lock.
    private readonly Lock _gate = new();
    private bool _ownsReplica;
    private bool _isDeactivating;
    private volatile IRequestHost? _host;
    private IBucketRequestGrain? _self;
    private BucketId _bucket;
    private bool _wasCalled;
    private bool _isInItsSilo;

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (!BucketId.TryUnpack((ulong)this.GetPrimaryKeyLong(out _), out _bucket))
        {
            throw new ArgumentException($"The grain key {this.GetPrimaryKeyLong(out _):x} is not a valid bucket id. Use BucketId.Packed as the key.");
        }

        _self = this.AsReference<IBucketRequestGrain>();
        _isInItsSilo = locator.IsLocal(this.GetGrainId());
        if (_isInItsSilo)
        {
            grains.Register(_bucket, this);
        }

        return Task.CompletedTask;
    }

    public override async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        bool ownsReplica;
        lock (_gate)
        {
            (ownsReplica, _isDeactivating) = (_ownsReplica, true);
        }

        try
        {
            if (ownsReplica && grains.Replicas is { } replicas)
            {
                await replicas.CloseAsync(_bucket).WaitAsync(cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Cancellation ends only the wait. The replica is still closed.
        }
        finally
        {
            grains.Unregister(_bucket, this);
        }
    }

    /// <summary>
    /// Refuses cluster clients. The operations on the replica are behind the pipeline and could change users and roles, so they are refused in every mode.
    /// The released methods and Orleans' extensions, such as deactivation, are refused in mode on.
    /// </summary>
    public Task Invoke(IIncomingGrainCallContext context)
    {
        if (!ClusterClientGate.IsFromClusterClient(context)
            || (context.Request.GetInterfaceType() is var type && type != typeof(IBucketReplicaGrain) && type != typeof(IBucketRequestGrain)
                && clients.Tolerates(context, OnlyForSilos)))
        {
            _wasCalled = true;
            if (!_isInItsSilo)
            {
                DeactivateOnIdle();
            }

            return context.Invoke();
        }

        LeaveIfUnused();
        return clients.Refuse(context, OnlyForSilos);
    }

    public ValueTask ServeAsync(GatheredRequests requests)
    {
        if (_host is { } host && requests.Batch is { } batch)
        {
            host.Accept(batch);
        }
        else if (requests.Batch?.Inbox.Host.IsIdle != false)
        {
            // The call was meant for the previous activation, whose host has posted the requests itself. No load will claim this one.
            LeaveUnlessOwner();
        }

        return default;
    }

    /// <summary>Delivers and reports a batch whose call has ended without reaching <see cref="ServeAsync"/>. Does nothing for one that has.</summary>
    public void Rescue(RequestBatch? batch, Exception? reason)
    {
        if (batch?.Inbox.Deliver(batch) == true)
        {
            grains.Replicas?.ReportFailedActorCall(reason ?? new InvalidOperationException("A call filter did not pass the call on."));
        }
    }

    public ValueTask<byte[]?> ExecuteAsync(byte[] request) =>
        _isInItsSilo && grains.Replicas is { } replicas ? replicas.ExecuteAsync(_bucket, request, _unloaded.Token) : default;

    public Task<byte[]> GetStatusAsync(TimeSpan timeout) => AdministerAsync(replica => replica.GetStatusAsync(timeout, _unloaded.Token));

    public Task<byte[]> TakeSnapshotAsync(TimeSpan timeout) => AdministerAsync(replica => replica.TakeSnapshotAsync(timeout, _unloaded.Token));

    public Task<byte[]> TransferLeadershipAsync(string datacenter, TimeSpan timeout) =>
        AdministerAsync(replica => replica.TransferLeadershipAsync(datacenter, timeout, _unloaded.Token));

    public ValueTask WakeAsync()
    {
        grains.Replicas?.Wake(_bucket);
        return ValueTask.CompletedTask;
    }

    public ValueTask<string> LocateAsync() => new(silo.SiloAddress.ToParsableString());

    /// <summary>Takes ownership of the replica, which is about to be loaded. Callable from any thread.</summary>
    /// <returns>False if the grain is deactivating. The next activation then owns the replica.</returns>
    public bool TryOwnReplica()
    {
        lock (_gate)
        {
            _ownsReplica |= !_isDeactivating;
            return !_isDeactivating;
        }
    }

    // With a shared database, the next activation may be in another silo, to which a reference cannot follow.
    bool IRequestActor.TryAdopt(IRequestHost host) => (_host = grains.IsShared ? null : host) is not null;

    // A one-way call completes at once, unless a call filter of the application delays it.
    void IRequestActor.Send(RequestBatch batch) => _ = grains.ObserveAsync(SendAsync(batch), _bucket);

    /// <summary>Deactivates the grain if it has no replica. Callable from any thread.</summary>
    public void LeaveUnlessOwner()
    {
        lock (_gate)
        {
            if (_ownsReplica || _isDeactivating)
            {
                return;
            }

            _isDeactivating = true;
        }

        Leave();
    }

    public void Leave()
    {
        lock (_gate)
        {
            (_ownsReplica, _isDeactivating) = (false, true);
        }

        GrainContext.Deactivate(Unloaded, CancellationToken.None);
        _unloaded.Cancel();
    }

    private async ValueTask SendAsync(RequestBatch batch)
    {
        try
        {
            await _self!.ServeAsync(new GatheredRequests(batch));
        }
        catch
        {
            batch.Inbox.Deliver(batch);
            throw;
        }
    }

    // Orleans activates the grain before the filter runs, and never collects it. A refused call must not leave an activation behind.
    private void LeaveIfUnused()
    {
        lock (_gate)
        {
            if (_wasCalled || _ownsReplica)
            {
                return;
            }

            _isDeactivating = true;
        }

        DeactivateOnIdle();
    }

    private async Task<byte[]> AdministerAsync(Func<ReplicaAdministration, Task<BucketDetails>> operation)
    {
        AdministrationReply reply;
        try
        {
            var replicas = grains.Replicas ?? throw new StoreException(ErrorCode.Unavailable, "The silo is still starting. Try again.", isTransient: true);
            if (!_isInItsSilo)
            {
                throw new StoreException(
                    ErrorCode.Unavailable,
                    $"The silo that has this datacenter's replica of bucket {_bucket.Number} is not running. Try again, or use another datacenter.",
                    isTransient: true);
            }

            reply = new(await operation(new ReplicaAdministration(replicas, _bucket)) with { Silo = silo.SiloAddress.Endpoint.ToString() });
        }
        catch (StoreException error)
        {
            reply = new(null, error.Code, error.Message, error.IsTransient);
        }
        catch (OperationCanceledException) when (_unloaded.IsCancellationRequested)
        {
            var cause = grains.Replicas?.FailureOf(_bucket)?.Message ?? "Try again.";
            reply = new(null, ErrorCode.Unavailable, $"The replica of bucket {_bucket.Number} was unloaded during the request. {cause}", IsTransient: true);
        }

        return reply.Encode();
    }
}
