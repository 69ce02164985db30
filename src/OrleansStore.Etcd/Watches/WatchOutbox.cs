using System.Threading.Channels;
using OrleansStore.Etcd.Protocol;

namespace OrleansStore.Etcd.Watches;

/// <summary>The one queue of a stream's responses, so that progress never overtakes events. It joins small responses and splits large ones.</summary>
/// <remarks>A full queue makes the watches wait. They then fall behind in the history, which they share, instead of buffering events.</remarks>
internal sealed class WatchOutbox
{
    private const int Capacity = 256;

    // Well below the 4 MiB that gRPC clients accept by default.
    private const int MaxJoinedBytes = 1024 * 1024;

    private readonly Channel<(WatchResponse Response, bool MayFragment)> _queue =
        Channel.CreateBounded<(WatchResponse, bool)>(new BoundedChannelOptions(Capacity) { SingleReader = true });

    /// <summary>Queues a response, which then belongs to the outbox.</summary>
    /// <exception cref="ChannelClosedException">The stream has failed.</exception>
    public ValueTask AddAsync(WatchResponse response, bool mayFragment, CancellationToken cancellationToken) =>
        _queue.Writer.WriteAsync((response, mayFragment), cancellationToken);

    /// <summary>Ends the stream with an error, after the responses that are queued.</summary>
    public void Fail(Exception error) => _queue.Writer.TryComplete(error);

    /// <summary>Sends the responses until the stream fails or is cancelled.</summary>
    public async Task SendAllAsync(Func<WatchResponse, Task> send, CancellationToken cancellationToken)
    {
        await foreach (var (response, mayFragment) in _queue.Reader.ReadAllAsync(cancellationToken))
        {
            var bytes = JoinFollowing(response);
            foreach (var part in mayFragment && bytes > EtcdLimits.MaxWriteBytes ? Split(response) : [response])
            {
                await send(part);
            }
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
            && following.WatchId == response.WatchId && bytes + following.CalculateSize() is var joined and <= MaxJoinedBytes)
        {
            _queue.Reader.TryRead(out _);
            response.Events.Add(following.Events);
            (response.Header, bytes) = (following.Header, joined);
        }

        return bytes;
    }
}
