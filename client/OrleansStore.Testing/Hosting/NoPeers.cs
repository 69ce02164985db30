using OrleansStore.Datacenters.Links;
using OrleansStore.Service.Peers;

namespace OrleansStore.Testing.Hosting;

/// <summary>The transport of a datacenter that is alone. It opens no port.</summary>
internal sealed class NoPeers : IPeerTransport
{
    private readonly TaskCompletionSource<IPeerConnection?> _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ValueTask<IPeerConnection> DialAsync(DatacenterId peer, LinkClass linkClass, CancellationToken cancellationToken) =>
        ValueTask.FromException<IPeerConnection>(new IOException("A test store has only one datacenter."));

    public ValueTask<IPeerConnection?> AcceptAsync() => new(_closed.Task);

    public ValueTask DisposeAsync()
    {
        _closed.TrySetResult(null);
        return ValueTask.CompletedTask;
    }
}
