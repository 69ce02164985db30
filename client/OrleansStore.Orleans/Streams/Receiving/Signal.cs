namespace OrleansStore.Orleans.Streams.Receiving;

/// <summary>Wakes one loop that waits on the same single-threaded scheduler. The loop checks its condition before it waits.</summary>
internal sealed class Signal
{
    private TaskCompletionSource? _waiter;

    public Task WaitAsync() => (_waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    public void Set() => _waiter?.TrySetResult();
}
