using System.Threading.Channels;
using Grpc.Core;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Service.Requests;

namespace OrleansStore.Etcd.Leases;

/// <summary>Serves leases. A bucket that does not answer is always an error, because a client gives up a lease that is reported as missing.</summary>
internal static class LeaseHandler
{
    // A client renews all its leases on one stream. One at a time would be too slow if the leader is far away.
    private const int MaxConcurrentKeepAlives = 64;

    private const int PageLeases = 1000;

    public static async ValueTask<LeaseGrantResponse> GrantAsync(EtcdCall call, LeaseGrantRequest request)
    {
        var seconds = request.TTL > EtcdLimits.MaxLeaseSeconds ? throw EtcdErrors.LeaseTooLong() : Math.Max(request.TTL, EtcdLimits.MinLeaseSeconds);
        var id = request.ID != 0 ? request.ID : Random.Shared.NextInt64(1, long.MaxValue);
        var reply = await call.ExecuteAsync(new GrantLocalLeaseRequest(new LocalLease(TimeSpan.FromSeconds(seconds))) { Lease = LocalLease.IdOf(id) });
        return reply.Status switch
        {
            CoordinationStatus.Ok => new LeaseGrantResponse { Header = call.Header(reply.Revision), ID = id, TTL = seconds },
            CoordinationStatus.Busy => throw EtcdErrors.LeaseExists(),
            _ when reply.Write?.Status == WriteStatus.QuotaExceeded => throw EtcdErrors.Of(WriteStatus.LeaseLimit),
            _ => throw ErrorOf(reply),
        };
    }

    public static async ValueTask<LeaseRevokeResponse> RevokeAsync(EtcdCall call, LeaseRevokeRequest request)
    {
        var reply = await call.ExecuteAsync(new RevokeLeaseRequest(LocalLease.IdOf(request.ID), default));
        return reply.Status switch
        {
            CoordinationStatus.Ok => new LeaseRevokeResponse { Header = call.Header(reply.Revision) },
            CoordinationStatus.NotFound => throw EtcdErrors.LeaseNotFound(),
            _ => throw ErrorOf(reply),
        };
    }

    /// <summary>Answers the requests in their order, and ends after the last one.</summary>
    public static Task KeepAliveAsync(EtcdCall call, MessageStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream)
    {
        var pending = Channel.CreateBounded<Task<LeaseKeepAliveResponse>>(MaxConcurrentKeepAlives);
        return StreamLoops.RunAsync(ReadAsync, WriteAsync, call.Ended);

        async Task ReadAsync(CancellationToken ended)
        {
            await foreach (var request in stream.Requests.WithCancellation(ended))
            {
                await pending.Writer.WriteAsync(KeepAsync(call, request.ID), ended);
            }

            pending.Writer.Complete();
        }

        async Task WriteAsync(CancellationToken ended)
        {
            await foreach (var response in pending.Reader.ReadAllAsync(ended))
            {
                await stream.SendAsync(await response);
            }
        }
    }

    public static async ValueTask<LeaseTimeToLiveResponse> TimeToLiveAsync(EtcdCall call, LeaseTimeToLiveRequest request)
    {
        var reply = await call.ExecuteAsync(new GetLeaseRequest(LocalLease.IdOf(request.ID)));
        var response = reply.Status == CoordinationStatus.Failed
            ? throw ErrorOf(reply)
            : new LeaseTimeToLiveResponse { Header = call.Header(reply.Revision), ID = request.ID, TTL = -1 };
        if (reply is not { Status: CoordinationStatus.Ok, Value: { } state })
        {
            return response;
        }

        response.GrantedTTL = (long)state.TimeToLive.TotalSeconds;
        response.TTL = Math.Min((long)(state.Remaining ?? state.TimeToLive).TotalSeconds, response.GrantedTTL);
        if (request.Keys)
        {
            response.Keys.Add(state.KeyCount > state.Keys.Length
                ? throw EtcdErrors.ResponseTooLarge($"the keys of a lease are listed only up to {LeaseState.MaxKeyBytes} bytes")
                : state.Keys.Where(static key => key.Namespace == NamespaceId.Default).Select(static key => Translation.BytesOf(key.Bytes)));
        }

        return response;
    }

    public static async ValueTask<LeaseLeasesResponse> ListAsync(EtcdCall call, LeaseLeasesRequest _)
    {
        var response = new LeaseLeasesResponse();
        for (byte[]? position = []; position is not null;)
        {
            var page = await call.ExecuteAsync(new ListLeasesRequest(position, PageLeases));
            response.Header = page.Status == ReadStatus.Found ? call.Header(page.Revision) : throw EtcdErrors.Of(page.Status);
            var ids = page.Items.Select(static lease => LocalLease.NumberOf(lease.Id)).OfType<long>();
            response.Leases.Add(ids.Select(static id => new LeaseStatus { ID = id }));
            position = page.Next;
        }

        return response;
    }

    private static async Task<LeaseKeepAliveResponse> KeepAsync(EtcdCall call, long id)
    {
        var reply = await call.ExecuteAsync(new KeepLeaseRequest(LocalLease.IdOf(id)));
        return reply.Status == CoordinationStatus.Failed
            ? throw call.Interruption()
            : new LeaseKeepAliveResponse { Header = call.Header(reply.Revision), ID = id, TTL = (long)reply.Value.TotalSeconds };
    }

    private static RpcException ErrorOf<T>(CoordinationReply<T> reply) =>
        reply.Write is { } write ? EtcdErrors.Of(write.Status) : EtcdErrors.Of(reply.Read!.Status);
}
