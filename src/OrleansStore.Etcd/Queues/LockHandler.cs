using Google.Protobuf;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.KeyValues;
using OrleansStore.Etcd.Protocol;

namespace OrleansStore.Etcd.Queues;

/// <summary>Serves locks.</summary>
internal static class LockHandler
{
    public static async ValueTask<LockResponse> LockAsync(EtcdCall call, LockRequest request)
    {
        var queue = new KeyQueue(call, request.Name);
        var (entry, isFirst, header) = await queue.EnterAsync(request.Lease, ByteString.Empty);
        return new LockResponse { Header = isFirst ? header : await queue.AwaitTurnAsync(entry), Key = entry.Key };
    }

    public static async ValueTask<UnlockResponse> UnlockAsync(EtcdCall call, UnlockRequest request) =>
        new() { Header = (await KeyValueHandler.DeleteAsync(call, new DeleteRangeRequest { Key = request.Key })).Header };
}
