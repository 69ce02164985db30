using System.Runtime.CompilerServices;

namespace OrleansStore.Service.Pooling;

/// <summary>A builder for async methods that return a <see cref="ValueTask{TResult}"/>. It reuses their state machines.</summary>
/// <remarks>
/// The pooling builder of .NET keeps one state machine for each thread and core. Requests wait for a commit together and end together, so nearly all of them
/// would miss that cache.
/// </remarks>
internal struct PooledAsync<T>
{
    // Null unless the method has been suspended.
    private PooledCompletion<T>? _suspended;

    // Handles a method that ends without being suspended.
    private AsyncValueTaskMethodBuilder<T> _immediate;

    public ValueTask<T> Task => _suspended is null ? _immediate.Task : _suspended.Task;

    public static PooledAsync<T> Create() => default;

    public void Start<TMachine>(ref TMachine machine)
        where TMachine : IAsyncStateMachine => _immediate.Start(ref machine);

    public void SetStateMachine(IAsyncStateMachine machine) => _immediate.SetStateMachine(machine);

    public void SetResult(T result)
    {
        if (_suspended is null)
        {
            _immediate.SetResult(result);
        }
        else
        {
            _suspended.SetResult(result);
        }
    }

    public void SetException(Exception exception)
    {
        if (_suspended is null)
        {
            _immediate.SetException(exception);
        }
        else
        {
            _suspended.SetException(exception);
        }
    }

    public void AwaitOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine)
        where TAwaiter : INotifyCompletion
        where TMachine : IAsyncStateMachine => awaiter.OnCompleted(Suspend(ref machine));

    public void AwaitUnsafeOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine)
        where TAwaiter : ICriticalNotifyCompletion
        where TMachine : IAsyncStateMachine => awaiter.UnsafeOnCompleted(Suspend(ref machine));

    private Action Suspend<TMachine>(ref TMachine machine)
        where TMachine : IAsyncStateMachine
    {
        if (_suspended is not Box<TMachine> box)
        {
            // This builder is a field of the machine, so it must know the box before the machine is copied.
            _suspended = box = Pool<Box<TMachine>>.Rent();
            box.Hold(machine);
        }

        return box.CaptureContext();
    }

    private sealed class Box<TMachine>() : PooledCompletion<T>(continuesAsynchronously: false)
        where TMachine : IAsyncStateMachine
    {
        private TMachine? _machine;
        private ExecutionContext? _context;
        private Action? _resume;

        public void Hold(in TMachine machine) => _machine = machine;

        /// <summary>Returns the action that resumes the method in the current execution context.</summary>
        public Action CaptureContext()
        {
            _context = ExecutionContext.Capture();
            return _resume ??= Resume;
        }

        protected override void Recycle()
        {
            (_machine, _context) = (default, null);
            Pool<Box<TMachine>>.Return(this);
        }

        private void Resume()
        {
            if (_context is null)
            {
                _machine!.MoveNext();
            }
            else
            {
                ExecutionContext.Run(_context, static box => ((Box<TMachine>)box!)._machine!.MoveNext(), this);
            }
        }
    }
}
