using System.Collections.Concurrent;
using OrleansStore.Client;

namespace OrleansStore.Verification.Nemesis.Workload;

/// <summary>Follows all keys of a run, and remembers what it is told. The client library goes on at another datacenter where one fails.</summary>
internal sealed class WatchClient(IStore store, KeyFamilies families, NemesisClock clock)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<int, ulong> _last = new();

    /// <summary>What it was told, in order. To be read once <see cref="RunAsync"/> has ended.</summary>
    public List<WatchedChange> Told { get; } = [];

    /// <summary>Why the watch ended before it was told to; null where it did not.</summary>
    public StoreException? Failure { get; private set; }

    /// <summary>Whether it was told anything, be it only that it has begun.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>Completes when changes are followed, or the watch has failed.</summary>
    public Task Opened => _opened.Task;

    /// <summary>Watches until it is told to stop.</summary>
    /// <param name="patience">For how long it asks again where the store cannot begin the watch yet.</param>
    /// <param name="stop">Ends it.</param>
    public async Task RunAsync(TimeSpan patience, CancellationToken stop)
    {
        var deadline = clock.Now + patience;
        try
        {
            while (!await TryFollowAsync(deadline, stop).ConfigureAwait(false))
            {
                await Task.Delay(RetryDelay, clock.Provider, stop).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // That is how it ends.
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

    /// <summary>Whether it has been told of a change of a family, or of a later one.</summary>
    public bool HasReached(int family, ulong revision) => _last.GetValueOrDefault(family) >= revision;

    private async Task<bool> TryFollowAsync(TimeSpan deadline, CancellationToken stop)
    {
        try
        {
            await foreach (var each in store.WatchAsync(WatchRequest.ForRange(NamespaceId.Default, System.Text.Encoding.ASCII.GetBytes(families.Prefix)), stop).ConfigureAwait(false))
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
            // A watch promises nothing before it has begun. The first one of a new store loads all buckets, which on a busy machine takes longer than a call may.
            return false;
        }
    }

    private void Note(BucketId bucket, Revision revision, RecordChange change)
    {
        var key = families.NumberOf(change.Key);
        var value = change.Record is { } record ? WorkValue.Decode(record.Value.Span) : 0;
        Told.Add(new WatchedChange(bucket, revision.Value, key, value));
        _last[key / KeyFamilies.Size] = revision.Value;
    }
}
