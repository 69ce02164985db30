using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Watches;

/// <summary>Bounds the changes that all watches of a silo hold while they wait for their consumers. Safe for concurrent use.</summary>
/// <remarks>A consumer cannot be made to drop its event, so the watch that comes last is refused.</remarks>
/// <param name="maxBytes">Returns the most memory for the events that are being delivered. Those that are read ahead get another quarter of it.</param>
internal sealed class WatchMemory(Func<long> maxBytes)
{
    /// <summary>Each watch may hold this much without being counted, so that slow watches never end those with small changes.</summary>
    public const int FreeBytes = 4096;

    // The memory of a change or of one of its records, without keys and values.
    private const int ObjectBytes = 192;

    // The number of bytes reserved for one read, whose size is not known in advance.
    private const int ReadBytes = 2 << 20;
    private const int MinReads = 8;

    private readonly Lock _gate = new();
    private readonly Queue<TaskCompletionSource> _readers = new();
    private readonly Dictionary<RevisionChanges, int> _holders = new(ReferenceEqualityComparer.Instance);
    private long _heldBytes;
    private long _aheadBytes;
    private int _reads;

    /// <summary>The end of a watch that was refused. It has no token, so the caller resumes before the refused changes.</summary>
    public static WatchEvent Refusal { get; } = new(WatchEventKind.Unavailable)
    {
        Detail = "The memory for watches is full of changes that their callers have not read yet. Resume the watch from its last token.",
    };

    public ListPlaces Lists { get; } = new(() => CountReads(maxBytes()));

    private long MaxReads => CountReads(maxBytes());

    public static long SizeOf(RevisionChanges revision)
    {
        var objects = 0L;
        foreach (var change in revision.Changes)
        {
            objects += 1 + (change.Record is null ? 0 : 1) + (change.Previous is null ? 0 : 1);
        }

        return revision.CountBytes() + (ObjectBytes * objects);
    }

    /// <summary>Waits for a turn to read from a bucket, in the order of arrival. Call <see cref="EndRead"/> afterwards.</summary>
    /// <remarks>Thousands of watches return at once after a restart. A turn does not wait for a consumer, so the queue always moves.</remarks>
    public Task BeginReadAsync()
    {
        var limit = MaxReads;
        lock (_gate)
        {
            if (_reads < limit)
            {
                _reads++;
                return Task.CompletedTask;
            }

            var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _readers.Enqueue(turn);
            return turn.Task;
        }
    }

    public void EndRead()
    {
        lock (_gate)
        {
            _reads -= _readers.TryDequeue(out var next) ? 0 : 1;
            next?.SetResult();
        }
    }

    /// <summary>Counts the changes of an event, once for all watches that share them. Any event fits if no other is held.</summary>
    /// <returns>Null if they do not fit.</returns>
    public Share? TryHold(RevisionChanges? changes)
    {
        if (changes?.ToWhole() is not { } whole || SizeOf(whole) is not (> FreeBytes and var bytes))
        {
            return default(Share);
        }

        var limit = maxBytes();
        lock (_gate)
        {
            var holders = _holders.GetValueOrDefault(whole);
            if (holders == 0 && _heldBytes > 0 && _heldBytes + bytes > limit)
            {
                return null;
            }

            (_holders[whole], _heldBytes) = (holders + 1, _heldBytes + (holders == 0 ? bytes : 0));
            return new Share(this, whole, bytes);
        }
    }

    /// <summary>Counts an answer with several revisions. If they do not fit, it cuts the answer short, and the watch reads the rest again.</summary>
    public Share ReadAhead(ref HistoryAnswer answer)
    {
        if (answer.Changes.Length < 2 || answer.Changes.Sum(SizeOf) is not (> FreeBytes and var bytes))
        {
            return default;
        }

        var limit = maxBytes() / 4;
        lock (_gate)
        {
            if (_aheadBytes + bytes <= limit)
            {
                _aheadBytes += bytes;
                return new Share(this, held: null, bytes);
            }
        }

        var (count, kept) = (1, SizeOf(answer.Changes[0]));
        while ((kept += SizeOf(answer.Changes[count])) <= FreeBytes)
        {
            count++;
        }

        answer = answer with { Changes = answer.Changes[..count], Through = answer.Changes[count - 1].Revision };
        return default;
    }

    private static long CountReads(long bytes) => Math.Max(MinReads, bytes / ReadBytes);

    private void Release(RevisionChanges? held, long bytes)
    {
        lock (_gate)
        {
            if (held is null)
            {
                _aheadBytes -= bytes;
            }
            else if (--_holders[held] == 0)
            {
                _holders.Remove(held);
                _heldBytes -= bytes;
            }
        }
    }

    /// <summary>Memory that is counted until it is disposed of, which must happen once.</summary>
    public readonly struct Share(WatchMemory? memory, RevisionChanges? held, long bytes) : IDisposable
    {
        public void Dispose() => memory?.Release(held, bytes);
    }
}
