using System.Collections.Concurrent;
using OrleansStore.Client;

namespace OrleansStore.Verification.Nemesis.Workload;

/// <summary>Watches all keys of a run and records the changes it receives. The client library fails over between datacenters.</summary>
internal sealed class WatchClient(IStore store, KeyFamilies families, NemesisClock clock)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<int, ulong> _last = new();

    /// <summary>The received changes, in order. Read this only after <see cref="RunAsync"/> has completed.</summary>
    public List<WatchedChange> Received { get; } = [];

    /// <summary>The error that ended the watch early, or null if there was none.</summary>
    public StoreException? Failure { get; private set; }

    /// <summary>Whether any event has arrived, including the one that opens the watch.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>Completes when the watch is open or has failed.</summary>
    public Task Opened => _opened.Task;

    /// <summary>Watches until it is cancelled.</summary>
    /// <param name="timeout">How long to retry if the store cannot open the watch yet.</param>
    /// <param name="stop">Stops the watch.</param>
    public async Task RunAsync(TimeSpan timeout, CancellationToken stop)
    {
        var deadline = clock.Now + timeout;
        try
        {
            while (!await TryFollowAsync(deadline, stop).ConfigureAwait(false))
            {
                await Task.Delay(RetryDelay, clock.Provider, stop).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Normal shutdown.
        }
        catch (StoreException failure)
        {
            Failure = failure;
        }
        finally
        {
            _opened.TrySetResult();
        }
    }

    /// <summary>Returns whether the watch has received a change of the family at or after the given revision.</summary>
    public bool HasReached(int family, ulong revision) => _last.GetValueOrDefault(family) >= revision;

    private async Task<bool> TryFollowAsync(TimeSpan deadline, CancellationToken stop)
    {
        try
        {
            await foreach (var each in store.WatchAsync(
                WatchRequest.ForRange(NamespaceId.Default, System.Text.Encoding.ASCII.GetBytes(families.Prefix)), stop).ConfigureAwait(false))
            {
                HasBegun = true;
                _opened.TrySetResult();
                foreach (var change in each.Changes?.Changes ?? [])
                {
                    Note(each.Bucket, each.Changes!.Revision, change);
                }
            }

            return true;
        }
        catch (StoreException refusal) when (refusal.IsTransient && !HasBegun && clock.Now < deadline)
        {
            // A watch guarantees nothing before it opens, so retrying is safe. The first watch of a new store loads all buckets, which can exceed the call
            // timeout on a busy machine.
            return false;
        }
    }

    private void Note(BucketId bucket, Revision revision, RecordChange change)
    {
        var key = families.NumberOf(change.Key);
        var value = change.Record is { } record ? WorkValue.Decode(record.Value.Span) : 0;
        Received.Add(new WatchedChange(bucket, revision.Value, key, value));
        _last[key / KeyFamilies.Size] = revision.Value;
    }
}
