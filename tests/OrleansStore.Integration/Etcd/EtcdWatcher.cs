using Etcdserverpb;
using Grpc.Core;
using Grpc.Net.Client;
using Mvccpb;

namespace OrleansStore.Integration.Etcd;

/// <summary>Watches the keys of the callers. When its stream breaks, it resumes at the next endpoint after the last event, as etcd's clients do.</summary>
internal sealed class EtcdWatcher(int number, GrpcChannel[] endpoints, long first)
{
    // After this many events elsewhere the watcher returns to its own endpoint. Otherwise all would end up at one that is never killed.
    private const int EventsAway = 20;

    private long _next = first;
    private bool _isOpen;

    /// <summary>The events so far, with null as the value of a deletion. Read them after <see cref="RunAsync"/> has ended.</summary>
    public List<(long Revision, string Key, string? Value)> Events { get; } = [];

    /// <summary>The revision after that of the last event.</summary>
    public long Next => Volatile.Read(ref _next);

    /// <summary>The number of open streams that broke.</summary>
    public int Breaks { get; private set; }

    public async Task RunAsync(CancellationToken stop)
    {
        for (var endpoint = number; !stop.IsCancellationRequested;)
        {
            try
            {
                await WatchAsync(endpoints[endpoint], endpoint == number ? int.MaxValue : Events.Count + EventsAway, stop);
                endpoint = number;
            }
            catch (Exception e) when (e is RpcException or OperationCanceledException && stop.IsCancellationRequested)
            {
                return;
            }
            catch (RpcException e) when (EtcdCaller.IsOutage(e))
            {
                Breaks += _isOpen ? 1 : 0;
                endpoint = (endpoint + 1) % endpoints.Length;
                await Task.Delay(50, CancellationToken.None);
            }
        }
    }

    private async Task WatchAsync(GrpcChannel endpoint, int untilEvents, CancellationToken stop)
    {
        _isOpen = false;
        using var call = new Watch.WatchClient(endpoint).Watch(cancellationToken: stop);
        var request = new WatchCreateRequest { Key = EtcdCaller.Prefix, RangeEnd = EtcdCaller.PrefixEnd, StartRevision = _next };
        await call.RequestStream.WriteAsync(new() { CreateRequest = request }, stop);
        await foreach (var response in call.ResponseStream.ReadAllAsync(stop))
        {
            Assert.False(response.Canceled, $"The watch was canceled: {response}");
            _isOpen = true;
            foreach (var change in response.Events)
            {
                var value = change.Type == Event.Types.EventType.Put ? change.Kv.Value.ToStringUtf8() : null;
                Events.Add((change.Kv.ModRevision, change.Kv.Key.ToStringUtf8(), value));
                Volatile.Write(ref _next, change.Kv.ModRevision + 1);
            }

            if (Events.Count >= untilEvents)
            {
                return;
            }
        }
    }
}
