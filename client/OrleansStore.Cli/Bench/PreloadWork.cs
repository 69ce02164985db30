namespace OrleansStore.Cli.Bench;

/// <summary>The keys that are still to be written. Safe for concurrent use.</summary>
internal sealed class PreloadWork(int keyCount)
{
    private int _next = -1;
    private int _done;
    private string? _error;

    /// <summary>How many keys were written.</summary>
    public int Done => Volatile.Read(ref _done);

    /// <summary>The code of the error that ended the preload, or null if it has not failed.</summary>
    public string? Error => Volatile.Read(ref _error);

    public bool HasFailed => Error is not null;

    /// <summary>Reserves the next key for the caller. Returns null if all keys are taken.</summary>
    public int? Take() => Interlocked.Increment(ref _next) is var key && key < keyCount && key >= 0 ? key : null;

    public void Finish() => Interlocked.Increment(ref _done);

    /// <summary>Stops all callers. The first error is kept.</summary>
    public void Fail(string error) => Interlocked.CompareExchange(ref _error, error, null);
}
