using System.Runtime.CompilerServices;

namespace OrleansStore.Client.Transactions;

/// <summary>The place of one read-modify-write loop among those of the same store that have conflicted on a key. They retry in order of arrival.</summary>
/// <remarks>Only one of many simultaneous rounds can succeed. Without an order, an unlucky caller would use up all its rounds.</remarks>
internal sealed class RetryTurn(IStore store, RoundsDeadline deadline) : IDisposable
{
    // After this time a loop runs a round out of turn, because the function of the one ahead may be waiting for it.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    // The last place for each key. Each dictionary is its own lock.
    private static readonly ConditionalWeakTable<IStore, Dictionary<RoundKey, Task>> Queues = [];

    private Task _predecessor = Task.CompletedTask;
    private (RoundKey Key, TaskCompletionSource Left)? _place;

    /// <summary>Waits for the turn. The first call joins the queue of its key, and later ones keep that place.</summary>
    public async Task WaitAsync(RoundKey key, CancellationToken cancellationToken)
    {
        if (_place is null)
        {
            var (queues, left) = (Queues.GetOrCreateValue(store), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
            lock (queues)
            {
                (_predecessor, queues[key], _place) = (queues.GetValueOrDefault(key, Task.CompletedTask), left.Task, (key, left));
            }
        }

        var wait = deadline.Remaining() / 2 is { } half && half < MaxWait ? half : MaxWait;
        await _predecessor.WaitAsync(wait, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
    }

    public void Dispose()
    {
        if (_place is var (key, left))
        {
            _place = null;
            _ = LeaveAsync(key, left);
        }
    }

    // A loop that has ended out of turn passes the turn on when it arrives. This cannot fail.
    private async Task LeaveAsync(RoundKey key, TaskCompletionSource left)
    {
        await _predecessor.ConfigureAwait(false);
        var queues = Queues.GetOrCreateValue(store);
        lock (queues)
        {
            if (queues.GetValueOrDefault(key) == left.Task)
            {
                queues.Remove(key);
            }
        }

        left.SetResult();
    }
}
