using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Service.Requests;
using static OrleansStore.Etcd.Protocol.WatchCreateRequest.Types;

namespace OrleansStore.Etcd.Watches;

/// <summary>One watch of a stream. It translates the events of the store into responses, and queues them.</summary>
internal sealed class OpenWatch(EtcdCall call, long id, WatchCreateRequest request, WatchOutbox outbox, ProgressBarrier barrier) : IAsyncDisposable
{
    private readonly CancellationTokenSource _end = new();
    private readonly WatchProgress _progress = new(request.ProgressNotify ? call.Front.Options.ProgressInterval : null);
    private readonly TaskCompletionSource _created = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _running = Task.CompletedTask;
    private volatile bool _hasEnded;

    public long Id => id;

    /// <summary>Whether the store has ended the watch. Its response <c>canceled</c> is then queued.</summary>
    public bool HasEnded => _hasEnded;

    /// <summary>Opens the watch, and completes when the response <c>created</c> is queued.</summary>
    /// <exception cref="StoreException">The store has refused the watch. Nothing was queued.</exception>
    public Task StartAsync(KeyRange range)
    {
        _running = RunAsync(range);
        return _created.Task;
    }

    /// <summary>Whether progress may be reported at a revision. A client would resume after it, which must not be before its chosen start.</summary>
    public bool HasStartedAt(Revision revision) => request.StartRevision <= Translation.NumberOf(revision) + 1;

    public void RequestProgress(Revision atLeast) => _progress.Request(atLeast);

    /// <summary>Stops the watch. It queues nothing afterwards.</summary>
    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _running;
        _end.Dispose();
    }

    private static long MemoryOf(RecordChange change) =>
        ReadRangeRequest.RecordOverheadBytes + change.Key.Bytes.Length + (change.Record?.Value.Length ?? 0)
        + (change.Previous is { } previous ? ReadRangeRequest.MemoryOf(previous) : 0);

    private static Event EventOf(RecordChange change) => new()
    {
        Type = change.Record is null ? Event.Types.EventType.Delete : Event.Types.EventType.Put,
        Kv = change.Record is { } record
            ? Translation.KeyValueOf(record)
            : new KeyValue { Key = Translation.BytesOf(change.Key.Bytes), ModRevision = Translation.NumberOf(change.Revision) },
        PrevKv = change.Previous is { } previous ? Translation.KeyValueOf(previous) : null,
    };

    private async Task RunAsync(KeyRange range)
    {
        call.Front.Metrics.CountWatches(1);
        try
        {
            var watch = WatchRequest.ForRange(range.Namespace, default, range.Start, range.End) with
            {
                FromRevision = Translation.RevisionOf(request.StartRevision < 0 ? 1 : request.StartRevision),
                IncludePrevious = request.PrevKv,
                Progress = _progress,
            };
            await ForwardAllAsync(watch);
        }
        catch (OperationCanceledException) when (_end.IsCancellationRequested)
        {
            _created.TrySetCanceled(_end.Token);
        }
        catch (Exception failure)
        {
            // This is the edge of a task that nothing awaits before the stream ends. The failure goes to the creator, or else ends the stream.
            if (!_created.TrySetException(failure))
            {
                outbox.Fail(failure);
            }
        }
        finally
        {
            call.Front.Metrics.CountWatches(-1);
        }
    }

    private async Task ForwardAllAsync(WatchRequest watch)
    {
        try
        {
            await foreach (var next in call.Store.WatchAsync(watch, call.Context, _end.Token))
            {
                await ForwardAsync(next);
            }
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.Forbidden && _created.Task.IsCompleted)
        {
            // The caller has lost the right for this range. The other watches of the stream go on.
            await EndAsync(new WatchResponse { Header = call.Header(barrier.Highest), WatchId = id, CancelReason = call.CancelReasonOf(refusal) });
        }
    }

    private async ValueTask EndAsync(WatchResponse last)
    {
        last.Canceled = true;
        await QueueAsync(last);
        _hasEnded = true;
        barrier.Leave(id);
    }

    private async ValueTask ForwardAsync(WatchEvent next)
    {
        var response = new WatchResponse { Header = call.Header(next.Revision), WatchId = id };
        switch (next.Kind)
        {
            case WatchEventKind.Open:
                response.Created = true;
                await barrier.PassAsync(id, next.Revision, isComplete: false, _end.Token);
                await QueueAsync(response);
                _created.SetResult();
                break;
            case WatchEventKind.Change:
                var changes = next.Changes!.Changes.Where(IsWanted);
                var bytes = changes.Sum(MemoryOf);
                await barrier.PassAsync(id, next.Revision, isComplete: false, _end.Token);
                await (bytes > 0 ? outbox.AddAsync(response, changes.Select(EventOf), bytes, request.Fragment, _end.Token) : default);
                break;
            case WatchEventKind.Progress:
                await barrier.PassAsync(id, next.Revision, isComplete: true, _end.Token);
                await (!next.IsRequested && HasStartedAt(next.Revision) ? QueueAsync(response) : default);
                break;
            case WatchEventKind.Compacted:
                response.CompactRevision = Math.Max(Translation.NumberOf(next.Oldest), 1);
                await EndAsync(response);
                break;
            default:
                // A cancelled watch is final for a client, but it resumes all watches of a failed stream.
                throw call.Interruption();
        }
    }

    private bool IsWanted(RecordChange change) => !request.Filters.Contains(change.Record is null ? FilterType.Nodelete : FilterType.Noput);

    private ValueTask QueueAsync(WatchResponse response) => outbox.AddAsync(response, _end.Token);
}
