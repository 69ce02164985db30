using Etcdserverpb;
using Grpc.Core;

namespace OrleansStore.Etcd.Tests.Support;

/// <summary>The client's side of one watch stream.</summary>
internal sealed class WatchStream(AsyncDuplexStreamingCall<Etcdserverpb.WatchRequest, WatchResponse> call) : IDisposable
{
    public Task<WatchResponse> NextAsync() => Connection.NextAsync(call.ResponseStream);

    /// <returns>The next response, which answers the request if no other watch has events.</returns>
    public async Task<WatchResponse> CreateAsync(WatchCreateRequest request)
    {
        await call.RequestStream.WriteAsync(new() { CreateRequest = request });
        return await NextAsync();
    }

    public Task CancelAsync(long id) => call.RequestStream.WriteAsync(new() { CancelRequest = new() { WatchId = id } });

    public Task RequestProgressAsync() => call.RequestStream.WriteAsync(new() { ProgressRequest = new() });

    public Task CompleteAsync() => call.RequestStream.CompleteAsync();

    public void Dispose() => call.Dispose();
}
