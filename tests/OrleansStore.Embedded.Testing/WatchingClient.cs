using System.Security.Claims;
using OrleansStore.Service;

namespace OrleansStore.Embedded.Testing;

/// <summary>A caller that watches through one datacenter after the other, always from the last token it has: where a watch ends, or its datacenter dies, it
/// goes on at the next.</summary>
internal sealed class WatchingClient(VirtualCluster store, WatchRequest request, int datacenter, string? keyspace = null)
{
    private readonly List<WatchEvent> _events = [];
    private int _datacenter = datacenter;
    private Service.IStoreService? _watched;
    private Task _watching = Task.CompletedTask;
    private Action _disconnect = static () => { };

    /// <summary>Everything that was told, over all connections.</summary>
    public IReadOnlyList<WatchEvent> Events => _events;

    /// <summary>The place to go on from; null before the first one.</summary>
    public string? Token { get; private set; }

    /// <summary>How often it began to watch.</summary>
    public int Connections { get; private set; }

    /// <summary>What the last watch ended with; null while it goes on.</summary>
    public Exception? Failure => _watching.Exception?.InnerException;

    /// <summary>The keys.</summary>
    public KeyRange Range => request.Range;

    public bool IsWatching => !_watching.IsCompleted && _events.Count > 0;

    public IEnumerable<(BucketId Bucket, RecordChange Change)> Changes =>
        _events.Where(each => each.Kind == WatchEventKind.Change).SelectMany(each => each.Changes!.Changes.Select(change => (each.Bucket, change)));

    /// <summary>Begins to watch, or goes on elsewhere, where the present watch has ended.</summary>
    public void Look()
    {
        var isAlive = _watched is not null && store.Find(_datacenter)?.Store == _watched;
        if (isAlive && !_watching.IsCompleted)
        {
            return;
        }

        for (var i = _watched is null ? 0 : 1; i <= store.Count; i++)
        {
            var next = 1 + ((_datacenter - 1 + i) % store.Count);
            if (store.Find(next) is { Store.NotReadyReason: null })
            {
                Connect(next);
                return;
            }
        }
    }

    /// <summary>Watches through a datacenter.</summary>
    public void Connect(int number)
    {
        // What a connection that was given up still brings is nobody's.
        _disconnect();
        var stop = new CancellationTokenSource();
        _disconnect = stop.Cancel;
        (_datacenter, _watched) = (number, store[number].Store);
        var connection = ++Connections;
        var source = _watched;
        var from = Token is null ? request : request with { From = Token };
        _watching = store.ProcessOf(number).Start(async () =>
        {
            var opened = keyspace is null ? source : await source.OpenKeyspaceAsync(keyspace, stop.Token);
            await foreach (var told in opened.WatchAsync(from, new RequestContext(Timeout.InfiniteTimeSpan, new ClaimsPrincipal()), stop.Token))
            {
                if (Connections != connection)
                {
                    return;
                }

                _events.Add(told);
                Token = told.Token ?? Token;
            }
        });
    }

    /// <summary>Ends the present connection.</summary>
    public void Disconnect() => _disconnect();
}
