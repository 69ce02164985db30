namespace OrleansStore.Grains.Routing;

/// <summary>Counts the bytes of the responses that wait in Orleans' queues for each cluster client. Safe for concurrent use.</summary>
/// <remarks>
/// Orleans drops expired responses without notice. But a client's queue is in order, so a response that is sent shows that all earlier ones have left it.
/// Only the responses refer to a backlog. If a client never returns, its backlog is therefore collected together with them.
/// </remarks>
internal sealed class ClientBacklogs(Func<long> readCapacity)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<GrainId, WeakReference<Backlog>> _backlogs = [];

    /// <summary>Adds a response if the client's backlog is empty or less than the free capacity. A slow client thus leaves half to the others.</summary>
    /// <param name="client">The client.</param>
    /// <param name="bytes">The size of the response.</param>
    /// <param name="onSent">Call this when the response, or the refusal that replaces it, is sent.</param>
    public bool TryAdd(GrainId client, long bytes, out Action onSent)
    {
        lock (_gate)
        {
            var freeBytes = readCapacity() - CountBytes();
            if (!_backlogs.TryGetValue(client, out var reference) || !reference.TryGetTarget(out var backlog))
            {
                _backlogs[client] = new(backlog = new Backlog());
            }

            var fits = backlog.Bytes == 0 || backlog.Bytes < freeBytes;
            var end = backlog.Added += fits ? bytes : 0;
            onSent = () => Advance(backlog, end);
            return fits;
        }
    }

    private void Advance(Backlog backlog, long end)
    {
        lock (_gate)
        {
            backlog.Sent = Math.Max(backlog.Sent, end);
        }
    }

    // This also forgets the clients without a backlog.
    private long CountBytes()
    {
        var bytes = 0L;
        foreach (var (client, reference) in _backlogs)
        {
            if (reference.TryGetTarget(out var backlog) && backlog.Bytes > 0)
            {
                bytes += backlog.Bytes;
            }
            else
            {
                _backlogs.Remove(client);
            }
        }

        return bytes;
    }

    private sealed class Backlog
    {
        public long Added { get; set; }

        public long Sent { get; set; }

        public long Bytes => Added - Sent;
    }
}
