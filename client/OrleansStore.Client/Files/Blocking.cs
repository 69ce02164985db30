namespace OrleansStore.Client.Files;

/// <summary>Implements the synchronous methods of streams, which readers such as that of JSON configuration files need.</summary>
internal static class Blocking
{
    /// <summary>Runs a transfer and blocks until it has ended.</summary>
    /// <param name="keepsContext">Whether the transfer continues on the scheduler that started it.</param>
    /// <param name="transfer">Starts the transfer.</param>
    /// <exception cref="InvalidOperationException">The transfer would wait for the scheduler that the caller blocks.</exception>
    public static T Run<T>(bool keepsContext, Func<ValueTask<T>> transfer)
    {
        if (keepsContext && TaskScheduler.Current != TaskScheduler.Default)
        {
            throw new InvalidOperationException("A grain cannot read or write a file synchronously. Use the asynchronous methods of the stream.");
        }

        // A continuation must not be posted to a context whose only thread is blocked here.
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            return transfer().AsTask().GetAwaiter().GetResult();
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }
}
