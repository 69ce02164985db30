using System.Threading.Tasks.Sources;

namespace OrleansStore.Service.Pooling;

/// <summary>The source of a <see cref="ValueTask{TResult}"/> that is reused once its result has been read. It is completed once and awaited once.</summary>
internal abstract class PooledCompletion<T>(bool continuesAsynchronously) : IValueTaskSource<T>
{
    private ManualResetValueTaskSourceCore<T> _core = new() { RunContinuationsAsynchronously = continuesAsynchronously };

    public ValueTask<T> Task => new(this, _core.Version);

    public void SetResult(T result) => _core.SetResult(result);

    public void SetException(Exception exception) => _core.SetException(exception);

    public ValueTaskSourceStatus GetStatus(short token) => _core.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);

    public T GetResult(short token)
    {
        // The status also checks the token, so neither an early nor a second read recycles an object that is in use.
        if (_core.GetStatus(token) == ValueTaskSourceStatus.Pending)
        {
            throw new InvalidOperationException("The result of a pooled task was read before the task had completed.");
        }

        try
        {
            return _core.GetResult(token);
        }
        finally
        {
            _core.Reset();
            Recycle();
        }
    }

    /// <summary>Clears the object, and returns it to its pool.</summary>
    protected abstract void Recycle();
}
