using System.Threading.Tasks.Sources;

namespace OrleansStore.Client.Transactions;

/// <summary>A write of a round that first has to read, or that has failed. The compiler does not notice if a synchronous function drops its task.</summary>
internal abstract class RoundWrite(Task task)
{
    private volatile bool _isAwaited;

    /// <summary>Whether the write is not part of the round, and its caller does not know that.</summary>
    public bool IsDropped => !_isAwaited && !task.IsCompletedSuccessfully;

    public Exception? Failure => task.Exception?.InnerException;

    public ValueTaskSourceStatus GetStatus(short token) => task.Status switch
    {
        TaskStatus.RanToCompletion => ValueTaskSourceStatus.Succeeded,
        TaskStatus.Faulted => ValueTaskSourceStatus.Faulted,
        TaskStatus.Canceled => ValueTaskSourceStatus.Canceled,
        _ => ValueTaskSourceStatus.Pending,
    };

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        task.ConfigureAwait(flags.HasFlag(ValueTaskSourceOnCompletedFlags.UseSchedulingContext)).GetAwaiter().OnCompleted(() => continuation(state));

    public void GetResult(short token)
    {
        _isAwaited = true;
        task.GetAwaiter().GetResult();
    }

    internal sealed class WithoutResult(Task task) : RoundWrite(task), IValueTaskSource;

    internal sealed class WithResult<T> : RoundWrite, IValueTaskSource<T>
    {
        private readonly Task<T> _task;

        public WithResult(Task<T> task)
            : base(task) => _task = task;

        T IValueTaskSource<T>.GetResult(short token)
        {
            GetResult(token);
            return _task.Result;
        }
    }
}
