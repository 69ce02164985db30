using Etcdserverpb;
using Grpc.Core;
using Grpc.Net.Client;
using Mvccpb;

namespace OrleansStore.Integration.Etcd;

/// <summary>Watches the keys of the callers. When its stream breaks, it resumes at the next endpoint after the last event, as etcd's clients do.</summary>
internal sealed class EtcdWatcher(int number, GrpcChannel[] endpoints, long first)
{
    private long _next = first;

    /// <summary>The events so far, with null as the value of a deletion. Read them after <see cref="RunAsync"/> has ended.</summary>
    public List<(long Revision, string Key, string? Value)> Events { get; } = [];

    /// <summary>The revision after that of the last event.</summary>
    public long Next => Volatile.Read(ref _next);

    /// <summary>The number of streams that were opened after the first.</summary>
    public int Resumptions { get; private set; } = -1;

    public async Task RunAsync(CancellationToken stop)
    {
        for (var endpoint = number; !stop.IsCancellationRequested; endpoint++)
        {
            try
            {
                await WatchAsync(endpoints[endpoint % endpoints.Length], stop);
            }
            catch (Exception e) when (e is RpcException or OperationCanceledException && stop.IsCancellationRequested)
            {
                return;
            }
            catch (RpcException e) when (EtcdCaller.IsOutage(e))
            {
                await Task.Delay(50, CancellationToken.None);
            }
        }
    }

    private async Task WatchAsync(GrpcChannel endpoint, CancellationToken stop)
    {
        using var call = new Watch.WatchClient(endpoint).Watch(cancellationToken: stop);
        var request = new WatchCreateRequest { Key = EtcdCaller.Prefix, RangeEnd = EtcdCaller.PrefixEnd, StartRevision = _next };
        await call.RequestStream.WriteAsync(new() { CreateRequest = request }, stop);
        await foreach (var response in call.ResponseStream.ReadAllAsync(stop))
        {
            Assert.False(response.Canceled, $"The watch was canceled: {response}");
            Resumptions += response.Created ? 1 : 0;
            foreach (var change in response.Events)
            {
                var value = change.Type == Event.Types.EventType.Put ? change.Kv.Value.ToStringUtf8() : null;
                Events.Add((change.Kv.ModRevision, change.Kv.Key.ToStringUtf8(), value));
                Volatile.Write(ref _next, change.Kv.ModRevision + 1);
            }
        }
    }
}
