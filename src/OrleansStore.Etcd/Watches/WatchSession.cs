using System.Threading.Channels;
using Google.Protobuf;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.Protocol;

namespace OrleansStore.Etcd.Watches;

/// <summary>One watch stream. It serves the client's requests one at a time, because clients match responses to requests by their order.</summary>
internal sealed class WatchSession
{
    private const long NoWatch = -1;
    private const int LeastSweepCount = 64;

    private static readonly ByteString FirstKey = ByteString.CopyFrom(0);

    private readonly EtcdCall _call;
    private readonly WatchOutbox _outbox;
    private readonly ProgressBarrier _barrier = new();
    private readonly Dictionary<long, OpenWatch> _watches = [];
    private long _nextId;
    private int _sweepCount = LeastSweepCount;

    private WatchSession(EtcdCall call, WatchOutbox outbox) => (_call, _outbox) = (call, outbox);

    /// <summary>Serves a stream until the client leaves or the stream fails. The watches go on after the client has closed its direction.</summary>
    public static async Task RunAsync(EtcdCall call, MessageStream<Protocol.WatchRequest, WatchResponse> stream)
    {
        using var outbox = new WatchOutbox(call.Exchange.Answer);
        var session = new WatchSession(call, outbox);
        try
        {
            await StreamLoops.RunAsync(
                ended => session.ServeAsync(stream.Requests, ended), ended => outbox.SendAllAsync(stream.SendAsync, ended), call.Ended);
        }
        finally
        {
            await Task.WhenAll(session._watches.Values.Select(static watch => watch.DisposeAsync().AsTask()));
        }
    }

    private async Task ServeAsync(IAsyncEnumerable<Protocol.WatchRequest> requests, CancellationToken ended)
    {
        try
        {
            await foreach (var request in requests.WithCancellation(ended))
            {
                await (request switch
                {
                    { CreateRequest: { } create } => CreateAsync(create, ended),
                    { CancelRequest: { } cancel } => CancelAsync(cancel.WatchId, ended),
                    { ProgressRequest: not null } => ReportProgressAsync(ended),
                    _ => Task.CompletedTask,
                });
            }
        }
        catch (ChannelClosedException)
        {
            // A watch has failed the stream. The sending loop ends with that failure.
        }
    }

    private async Task CreateAsync(WatchCreateRequest request, CancellationToken ended)
    {
        await ForgetEndedAsync();
        var range = Translation.RangeOf(request.Key.IsEmpty ? FirstKey : request.Key, request.RangeEnd);
        var isTaken = request.WatchId != 0 && _watches.GetValueOrDefault(request.WatchId) is { HasEnded: false };
        var refusal = range.IsEmpty ? "mvcc: watcher range is empty"
            : isTaken ? "mvcc: duplicate watch ID provided on the WatchStream"
            : await TryOpenAsync(request, range, ended);
        if (refusal is not null)
        {
            var header = _call.Header(await _call.ReadRevisionAsync(ReadConsistency.Linearizable));
            await QueueAsync(new WatchResponse { Header = header, WatchId = NoWatch, Created = true, Canceled = true, CancelReason = refusal }, ended);
        }
    }

    /// <returns>Null if the watch is open; otherwise the reason why it never will be.</returns>
    private async Task<string?> TryOpenAsync(WatchCreateRequest request, KeyRange range, CancellationToken ended)
    {
        var id = request.WatchId != 0 ? request.WatchId : TakeId();
        await RemoveAsync(id);
        var watch = _watches[id] = new OpenWatch(_call, id, request, _outbox, _barrier);
        try
        {
            await watch.StartAsync(range).WaitAsync(ended);
            return null;
        }
        catch (StoreException refusal) when (refusal.Code is ErrorCode.Forbidden or ErrorCode.Unauthenticated or ErrorCode.Throttled)
        {
            await RemoveAsync(id);
            return _call.CancelReasonOf(refusal);
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.Unavailable)
        {
            throw _call.Interruption();
        }
    }

    private async Task CancelAsync(long id, CancellationToken ended)
    {
        if (await RemoveAsync(id) is { HasEnded: false })
        {
            await QueueAsync(new WatchResponse { Header = _call.Header(_barrier.Highest), WatchId = id, Canceled = true }, ended);
        }
    }

    /// <summary>Reports a revision that includes every write acknowledged before the request. Like etcd, it stays silent if it cannot.</summary>
    private async Task ReportProgressAsync(CancellationToken ended)
    {
        var current = _watches.Count == 0 ? Revision.None : await _call.ReadRevisionAsync(ReadConsistency.Linearizable);
        if (current == Revision.None)
        {
            return;
        }

        var (target, reached) = _barrier.Begin(current, _watches.Keys);
        try
        {
            foreach (var watch in _watches.Values)
            {
                watch.RequestProgress(target);
                if (watch.HasEnded)
                {
                    _barrier.Leave(watch.Id);
                }
            }

            await reached.WaitAsync(ended);
            if (_watches.Values.All(watch => watch.HasEnded || watch.HasStartedAt(target)))
            {
                await QueueAsync(new WatchResponse { Header = _call.Header(target), WatchId = NoWatch }, ended);
            }
        }
        finally
        {
            _barrier.Release();
        }
    }

    private long TakeId()
    {
        while (_watches.ContainsKey(_nextId))
        {
            _nextId++;
        }

        return _nextId++;
    }

    /// <summary>Removes the watches that the store has ended, whenever the number of watches has doubled. A client need not cancel them.</summary>
    private async Task ForgetEndedAsync()
    {
        if (_watches.Count < _sweepCount)
        {
            return;
        }

        foreach (var watch in _watches.Values.Where(static watch => watch.HasEnded).ToList())
        {
            await RemoveAsync(watch.Id);
        }

        _sweepCount = Math.Max(LeastSweepCount, 2 * _watches.Count);
    }

    private async Task<OpenWatch?> RemoveAsync(long id)
    {
        if (_watches.Remove(id, out var watch))
        {
            await watch.DisposeAsync();
        }

        return watch;
    }

    private ValueTask QueueAsync(WatchResponse response, CancellationToken ended) => _outbox.AddAsync(response, ended);
}
