using Grpc.Core;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.KeyValues;
using OrleansStore.Etcd.Protocol;

namespace OrleansStore.Etcd.Queues;

/// <summary>Serves elections.</summary>
internal static class ElectionHandler
{
    public static async ValueTask<CampaignResponse> CampaignAsync(EtcdCall call, CampaignRequest request)
    {
        var queue = new KeyQueue(call, request.Name);
        var (entry, isFirst, header) = await queue.EnterAsync(request.Lease, request.Value);
        var leader = new LeaderKey { Name = request.Name, Key = entry.Key, Rev = entry.CreateRevision, Lease = entry.Lease };
        if (entry.Value != request.Value)
        {
            await ProclaimAsync(call, new ProclaimRequest { Leader = leader, Value = request.Value });
        }

        await (isFirst ? Task.CompletedTask : queue.AwaitTurnAsync(entry));
        return new CampaignResponse { Header = header, Leader = leader };
    }

    public static async ValueTask<ProclaimResponse> ProclaimAsync(EtcdCall call, ProclaimRequest request)
    {
        var leader = request.Leader ?? throw MissingLeader();
        var put = new RequestOp { RequestPut = new PutRequest { Key = leader.Key, Value = request.Value, Lease = leader.Lease } };

        // Revision 0 would match a missing key, and create it.
        var response = leader.Rev <= 0
            ? null
            : await KeyQueue.TxnAsync(call, new() { Compare = { KeyQueue.CreatedAt(leader.Key, leader.Rev) }, Success = { put } });
        return response is { Succeeded: true } ? new() { Header = response.Header } : throw EtcdErrors.Of(StatusCode.Unknown, "election: not leader");
    }

    public static async ValueTask<ResignResponse> ResignAsync(EtcdCall call, ResignRequest request)
    {
        var leader = request.Leader ?? throw MissingLeader();
        return new ResignResponse { Header = (await KeyQueue.TxnAsync(call, KeyQueue.Deletion(leader.Key, leader.Rev))).Header };
    }

    public static async ValueTask<LeaderResponse> LeaderAsync(EtcdCall call, LeaderRequest request) =>
        await RangeHandler.RangeAsync(call, new KeyQueue(call, request.Name).First()) is { Kvs: [var leader] } response
            ? new LeaderResponse { Header = response.Header, Kv = leader }
            : throw EtcdErrors.Of(StatusCode.Unknown, "election: no leader");

    /// <summary>Sends the current leader, and then every new leader and value in order.</summary>
    public static async Task ObserveAsync(EtcdCall call, LeaderRequest request, Func<LeaderResponse, Task> send)
    {
        var queue = new KeyQueue(call, request.Name);
        var watch = WatchRequest.ForRange(NamespaceId.Default, default, queue.Range.Start, queue.Range.End) with
        {
            IncludeValues = false,
            Progress = new WatchProgress(null),
        };
        KeyValue? sent = null;
        await foreach (var next in call.Store.WatchAsync(watch, call.Context, call.Ended))
        {
            var read = next.Kind is WatchEventKind.Open or WatchEventKind.Change
                ? new RangeRequest(queue.First()) { Revision = Translation.NumberOf(next.Revision) }
                : throw call.Interruption();
            if (await RangeHandler.RangeAsync(call, read) is { Kvs: [var leader] } && !leader.Equals(sent))
            {
                await send(new LeaderResponse { Header = call.Header(next.Revision), Kv = sent = leader });
            }
        }
    }

    private static RpcException MissingLeader() => EtcdErrors.Of(StatusCode.Unknown, "\"leader\" field must be provided");
}
