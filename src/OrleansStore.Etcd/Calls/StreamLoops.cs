namespace OrleansStore.Etcd.Calls;

/// <summary>Runs the two directions of a stream.</summary>
internal static class StreamLoops
{
    /// <summary>Runs both loops to their end. If one fails, it cancels the other, waits for it, and throws the first failure.</summary>
    public static async Task RunAsync(Func<CancellationToken, Task> read, Func<CancellationToken, Task> write, CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var (reading, writing) = (read(end.Token), write(end.Token));
        var first = await Task.WhenAny(reading, writing);
        if (!first.IsCompletedSuccessfully)
        {
            await end.CancelAsync();
        }

        await Task.WhenAll(reading, writing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;
        await (first == reading ? writing : reading);
    }
}
