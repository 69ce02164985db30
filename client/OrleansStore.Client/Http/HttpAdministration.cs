using System.Net;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client.Http;

/// <summary>The part of <see cref="HttpTransport"/> that manages keyspaces, datacenters and upgrades.</summary>
internal sealed class HttpAdministration(CallEnvironment environment)
{
    // Store-wide requests are sent without a keyspace.
    private readonly CallEnvironment _storeWide = environment with { Keyspace = null };

    public ValueTask<T> ExecuteAsync<T>(UnaryRequest<T> request, CancellationToken cancellationToken) => request switch
    {
        Request.ListKeyspaces list => list.Return<T>(_storeWide.RunAsync(AdministrationCalls.ListKeyspaces(), list.Timeout, cancellationToken)),
        Request.PutKeyspace put =>
            put.Return<T>(_storeWide.RunAsync(AdministrationCalls.PutKeyspace(put.Name, put.Options), put.Options?.Timeout, cancellationToken)),
        Request.MeasureKeyspace measure =>
            measure.Return<T>(_storeWide.RunAsync(AdministrationCalls.MeasureKeyspace(measure.Name), measure.Timeout, cancellationToken)),
        Request.DeleteKeyspace delete =>
            delete.Return<T>(_storeWide.RunAsync(
                AdministrationCalls.DeleteKeyspace(delete.Name, delete.IsForced, delete.DestroysLockedFiles), delete.Timeout, cancellationToken)),
        Request.AdvanceRevisions advance => advance.Return<T>(AdvanceRevisionsAsync(advance.Options, cancellationToken)),
        Request.LiftRevision lift => lift.Return<T>(environment.RunAsync(AdministrationCalls.LiftRevision(lift.To), (TimeSpan?)null, cancellationToken)),
        Request.ListFrontRecords list =>
            list.Return<T>(environment.RunAsync(AdministrationCalls.ListFrontRecords(list.Start, list.IsUncommitted), list.Timeout, cancellationToken)),
        Request.PutFrontRecord put => put.Return<T>(environment.RunAsync(AdministrationCalls.PutFrontRecord(put.Record), (TimeSpan?)null, cancellationToken)),
        Request.AdministerBucket bucket =>
            bucket.Return<T>(environment.RunAsync(AdministrationCalls.AdministerBucket(bucket.Number, bucket.Action), (TimeSpan?)null, cancellationToken)),
        Request.AdministerEncryption encryption =>
            encryption.Return<T>(_storeWide.RunAsync(AdministrationCalls.AdministerEncryption(encryption.Rotates), (TimeSpan?)null, cancellationToken)),
        Request.ListDisks disks => disks.Return<T>(_storeWide.RunAsync(DiskCalls.List(), (TimeSpan?)null, cancellationToken)),
        Request.ChangeDisk disk => disk.Return<T>(_storeWide.RunAsync(DiskCalls.Change(disk.Id, disk.Action), (TimeSpan?)null, cancellationToken)),
        Request.CheckFiles check => check.Return<T>(environment.RunAsync(DiskCalls.CheckFiles(check.IsQuick, check.Id), (TimeSpan?)null, cancellationToken)),
        Request.GetVersion get => get.Return<T>(_storeWide.RunAsync(AdministrationCalls.GetVersion(), get.Timeout, cancellationToken)),
        Request.FinalizeUpgrade finalize => finalize.Return<T>(_storeWide.RunAsync(AdministrationCalls.FinalizeUpgrade(), finalize.Timeout, cancellationToken)),
        Request.GetTopology get => get.Return<T>(_storeWide.RunAsync(new TopologyCall(HttpMethod.Get, "/v1/topology"), get.Timeout, cancellationToken)),
        Request.ChangeDatacenter change =>
            change.Return<T>(_storeWide.RunAsync(TopologyCall.Change(change.Name, change.Action, change.Options), change.Options?.Timeout, cancellationToken)),
        Request.RemoveDatacenter remove =>
            remove.Return<T>(ChangeMemberAsync(() => TopologyCall.Change(remove.Name, "remove", remove.Options), remove.Options?.Timeout, cancellationToken)),
        Request.ListSilos silos => silos.Return<T>(_storeWide.RunAsync(SiloCalls.List(), (TimeSpan?)null, cancellationToken)),
        Request.ChangeSilo silo => silo.Return<T>(ChangeMemberAsync(() => SiloCalls.Change(silo.Name, silo.Action, silo.IsDryRun), null, cancellationToken)),
        Request.AdviseSiloStop stop => stop.Return<T>(_storeWide.RunAsync(SiloCalls.AdviseStop(stop.Name), (TimeSpan?)null, cancellationToken)),
        Request.GetSplit split => split.Return<T>(_storeWide.RunAsync(SplitCalls.Get(split.Name), (TimeSpan?)null, cancellationToken)),
        Request.SplitKeyspace split =>
            split.Return<T>(_storeWide.RunAsync(SplitCalls.Order(split.Name, split.Buckets, split.IsDryRun), (TimeSpan?)null, cancellationToken)),
        Request.CheckStop check => check.Return<T>(CheckStopAsync(check, cancellationToken)),
        _ => throw new NotSupportedException($"The HTTP client does not support the request {request.GetType().Name}."),
    };

    private async ValueTask<Revision> AdvanceRevisionsAsync(CallOptions? options, CancellationToken cancellationToken)
    {
        var lowest = new Revision(ulong.MaxValue);
        for (int? cursor = 0; cursor is { } first;)
        {
            (var revision, cursor) = await environment.RunAsync(AdministrationCalls.AdvanceRevisions(first), options, cancellationToken).ConfigureAwait(false);
            lowest = revision < lowest ? revision : lowest;
        }

        return lowest;
    }

    private ValueTask<T> ChangeMemberAsync<T>(Func<MembershipCall<T>> create, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        // The first call is created here, so that an invalid argument throws at once.
        return RunAsync(Create());

        MembershipCall<T> Create()
        {
            var call = create();
            call.EndpointCount = environment.Endpoints.Current.All.DistinctBy(static endpoint => endpoint.Location).Count();
            return call;
        }

        async ValueTask<T> RunAsync(MembershipCall<T> first)
        {
            try
            {
                return await _storeWide.RunAsync(first, timeout, cancellationToken).ConfigureAwait(false);
            }
            catch (StoreException) when (first.LacksOtherEndpoint && environment.Endpoints.Discovery is { } discovery)
            {
                // A new client is still searching for the other members.
                await discovery.Searching.WaitAsync(cancellationToken).ConfigureAwait(false);
                return await _storeWide.RunAsync(Create(), timeout, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async ValueTask<bool> CheckStopAsync(Request.CheckStop check, CancellationToken cancellationToken)
    {
        using var timer = environment.Timers.Start(check.Timeout ?? environment.Options.Timeout, cancellationToken);
        using var message = new HttpRequestMessage(HttpMethod.Get, new Uri(check.Datacenter, "/health/ok-to-stop"));
        try
        {
            using var response = await environment.Invoker.SendAsync(message, timer.Token).ConfigureAwait(false);
            if (await RefusalAnswer.TryReadAsync(response, timer.Token).ConfigureAwait(false) is { } refusal)
            {
                throw refusal;
            }

            return response.StatusCode != HttpStatusCode.ServiceUnavailable && response.EnsureSuccessStatusCode().StatusCode == HttpStatusCode.OK;
        }
        catch (Exception e) when ((TransportFailure.Is(e) || e is OperationCanceledException) && !cancellationToken.IsCancellationRequested)
        {
            throw new StoreException(
                ErrorCode.Unavailable, $"Could not check whether {check.Datacenter.Authority} can be stopped: {e.Message}", isTransient: true, e);
        }
    }
}
