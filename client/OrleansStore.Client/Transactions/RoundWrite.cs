namespace OrleansStore.Client.Transactions;

/// <summary>A write of a round that first has to read, or that has failed. The compiler does not notice if a function drops its task.</summary>
/// <remarks>
/// The function has seen a failure if an <c>await</c> has thrown it again. A task does not report that, and a source of a <see cref="ValueTask"/> cannot tell
/// <c>await</c> from <c>AsTask</c>. The exception does report it: its stack trace ends with the method that has caught it last. If that is in doubt, the
/// write counts as dropped, and nothing is committed.
/// </remarks>
internal sealed class RoundWrite(Task task)
{
    private volatile Caught? _caught;

    /// <summary>Whether the write is not part of the round, and its caller does not know that.</summary>
    public bool IsDropped => !task.IsCompletedSuccessfully && (_caught is not { } caught || CatcherOf(caught.Failure) == caught.Catcher);

    public Exception? Failure => _caught?.Failure;

    /// <summary>Returns the task for the caller. It ends as the write does, but only after a failure has been recorded.</summary>
    public Task WatchAsync() => RecordAsync(task).Unwrap();

    /// <inheritdoc cref="WatchAsync()"/>
    public Task<T> WatchAsync<T>() => RecordAsync((Task<T>)task).Unwrap();

    private static string? CatcherOf(Exception failure) => failure.StackTrace?.Split('\n')[^1];

    private async Task<TTask> RecordAsync<TTask>(TTask write)
        where TTask : Task
    {
        try
        {
            await write.ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            // The returned task carries the failure to the caller.
            _caught = new Caught(failure, CatcherOf(failure));
        }

        return write;
    }

    private sealed record Caught(Exception Failure, string? Catcher);
}
