using OrleansStore.Orleans.Records;
using OrleansStore.Orleans.Streams.Log;

namespace OrleansStore.Orleans.Streams.Sending;

/// <summary>Commits items in their order, one group at a time. The items that arrive during a commit form the next group. Safe for concurrent use.</summary>
/// <param name="commit">Commits a group. Its outcome is that of each item.</param>
/// <param name="maxItems">The size of the largest group.</param>
/// <param name="maxWait">An item that has waited longer for its turn fails.</param>
/// <param name="clock">The clock.</param>
internal sealed class GroupCommit<T>(Func<List<T>, Task> commit, int maxItems, TimeSpan maxWait, TimeProvider clock)
{
    public const int MaxWaitingBytes = 16 << 20;

    private readonly Lock _lock = new();
    private readonly Queue<Entry> _waiting = new();
    private int _waitingBytes;
    private bool _isRunning;

    public Task AddAsync(T item, int bytes)
    {
        var entry = new Entry(item, bytes, clock.GetTimestamp(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        lock (_lock)
        {
            if (_waitingBytes + bytes > MaxWaitingBytes)
            {
                return Task.FromException(ProviderFailure.Create(
                    ErrorCode.Throttled, $"The unsent events of a queue would exceed {MaxWaitingBytes} bytes. Nothing was sent. Await earlier sends first."));
            }

            _waiting.Enqueue(entry);
            _waitingBytes += bytes;
            if (!_isRunning)
            {
                // The loop serves all callers, so it must have neither the request context of this one nor the scheduler of a grain that may deactivate.
                _isRunning = ThreadPool.UnsafeQueueUserWorkItem(static self => self.RunAsync().Ignore(), this, preferLocal: false);
            }
        }

        return entry.Done.Task;
    }

    private async Task RunAsync()
    {
        while (TakeGroup() is { Count: > 0 } group)
        {
            try
            {
                await commit(group.ConvertAll(static entry => entry.Item));
                group.ForEach(static entry => entry.Done.SetResult());
            }
            catch (Exception error)
            {
                group.ForEach(entry => entry.Done.SetException(error));
            }
        }
    }

    private List<Entry> TakeGroup()
    {
        var (group, bytes) = (new List<Entry>(), 0);
        lock (_lock)
        {
            while (group.Count < maxItems && _waiting.TryPeek(out var entry) && (group.Count == 0 || bytes + entry.Bytes <= EventBatch.MaxJoinedBytes))
            {
                _waitingBytes -= _waiting.Dequeue().Bytes;
                if (clock.GetElapsedTime(entry.Arrival) > maxWait)
                {
                    entry.Done.SetException(ProviderFailure.Create(
                        ErrorCode.Unavailable, $"A send waited more than {maxWait} for earlier sends to its queue. Nothing was sent. Try again."));
                    continue;
                }

                group.Add(entry);
                bytes += entry.Bytes;
            }

            _isRunning = group.Count > 0;
        }

        return group;
    }

    private readonly record struct Entry(T Item, int Bytes, long Arrival, TaskCompletionSource Done);
}
