using System.Threading.Channels;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Http.Budgets;

namespace OrleansStore.Etcd.Watches;

/// <summary>The one queue of a stream's responses, so that progress never overtakes events. It joins small responses and splits large ones.</summary>
/// <remarks>A full queue makes the watches wait. They then fall behind in the history, which they share, instead of buffering events.</remarks>
/// <param name="memory">The share of the stream in the budget for responses.</param>
internal sealed class WatchOutbox(AnswerLease memory) : IDisposable
{
    private const int Capacity = 256;

    private const int MaxJoinedBytes = 32 * 1024;

    // Beyond this, a stream queues one response at a time, within the budget. So a stalled client cannot take the budget, however many watches it has.
    // Every watch may have its own stream, so this must be a small part of the memory that is planned for a watch.
    private const int MaxUncountedBytes = 12 * 1024;

    private readonly Channel<Entry> _queue = Channel.CreateBounded<Entry>(new BoundedChannelOptions(Capacity) { SingleReader = true });

    // Its holder owns the share of the budget.
    private readonly SemaphoreSlim _turn = new(1);
    private long _uncountedBytes;

    /// <summary>Queues a small response, which then belongs to the outbox.</summary>
    /// <exception cref="ChannelClosedException">The stream has failed.</exception>
    public ValueTask AddAsync(WatchResponse response, CancellationToken cancellationToken) => _queue.Writer.WriteAsync(new(response), cancellationToken);

    /// <summary>Waits for memory, and only then enumerates the events into the response and queues it.</summary>
    /// <exception cref="ChannelClosedException">The stream has failed.</exception>
    public async ValueTask AddAsync(WatchResponse response, IEnumerable<Event> events, long bytes, bool mayFragment, CancellationToken cancellationToken)
    {
        var entry = new Entry(response, mayFragment, bytes);
        if (Interlocked.Add(ref _uncountedBytes, bytes) > MaxUncountedBytes)
        {
            Release(entry);
            await _turn.WaitAsync(cancellationToken);
            entry = entry with { HasTurn = true };
        }

        try
        {
            await (entry.HasTurn ? memory.ReserveAsync(Math.Max(bytes, AnswerLease.FreeBytes + 1), cancellationToken) : default);
            response.Events.Add(events);
            await _queue.Writer.WriteAsync(entry, cancellationToken);
        }
        catch
        {
            Release(entry);
            throw;
        }
    }

    public void Dispose() => _turn.Dispose();

    /// <summary>Ends the stream with an error, after the responses that are queued.</summary>
    public void Fail(Exception error) => _queue.Writer.TryComplete(error);

    /// <summary>Sends the responses until the stream fails or is cancelled.</summary>
    public async Task SendAllAsync(Func<WatchResponse, Task> send, CancellationToken cancellationToken)
    {
        await foreach (var entry in _queue.Reader.ReadAllAsync(cancellationToken))
        {
            var response = entry.Response;
            var bytes = JoinFollowing(response);
            foreach (var part in entry.MayFragment && bytes > EtcdLimits.MaxWriteBytes ? Split(response) : [response])
            {
                await send(part);
            }

            // The watch may still refer to the response.
            response.Events.Clear();
            Release(entry);
        }
    }

    private static IEnumerable<WatchResponse> Split(WatchResponse response)
    {
        var (part, bytes) = (new WatchResponse { Header = response.Header, WatchId = response.WatchId }, 0);
        foreach (var change in response.Events)
        {
            var size = change.CalculateSize();
            if (bytes > 0 && bytes + size > EtcdLimits.MaxWriteBytes)
            {
                part.Fragment = true;
                yield return part;
                (part, bytes) = (new WatchResponse { Header = response.Header, WatchId = response.WatchId }, 0);
            }

            part.Events.Add(change);
            bytes += size;
        }

        yield return part;
    }

    /// <summary>Moves the events of the next responses into this one, if they are of the same watch.</summary>
    /// <returns>The size of the response.</returns>
    private int JoinFollowing(WatchResponse response)
    {
        var bytes = response.CalculateSize();
        while (response.Events.Count > 0 && _queue.Reader.TryPeek(out var next) && next.Response is { Events.Count: > 0 } following
            && !next.HasTurn && following.WatchId == response.WatchId && bytes + following.CalculateSize() is var joined and <= MaxJoinedBytes)
        {
            _queue.Reader.TryRead(out _);
            Release(next);
            response.Events.Add(following.Events);
            (response.Header, bytes) = (following.Header, joined);
        }

        return bytes;
    }

    private void Release(Entry entry)
    {
        if (entry.HasTurn)
        {
            memory.Release();
            _turn.Release();
        }
        else
        {
            Interlocked.Add(ref _uncountedBytes, -entry.Bytes);
        }
    }

    private readonly record struct Entry(WatchResponse Response, bool MayFragment = false, long Bytes = 0, bool HasTurn = false);
}
