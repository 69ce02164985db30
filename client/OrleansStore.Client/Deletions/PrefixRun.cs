namespace OrleansStore.Client.Deletions;

/// <summary>Removes the records of a prefix with a sequence of requests, over any transport.</summary>
internal static class PrefixRun
{
    /// <summary>Runs until nothing is left to do.</summary>
    /// <param name="prefix">The key prefix.</param>
    /// <param name="options">The options of the deletion.</param>
    /// <param name="sendAsync">Sends a request, with retries.</param>
    /// <exception cref="StoreException">A request was refused, or not served in time; the message says how many records had been removed.</exception>
    public static async ValueTask<DeletePrefixOutcome> RunAsync(
        ReadOnlyMemory<byte> prefix, DeletePrefixOptions options, Func<PrefixDeletion, ValueTask<PrefixDeletionResult>> sendAsync)
    {
        var request = new PrefixDeletion(NamespaceId.Default, prefix)
        {
            Id = options.IdempotencyKey ?? Guid.NewGuid().ToString("N"),
            Expected = options.ExpectedCount,
            IsDryRun = options.IsDryRun,
            Locks = options.Locks,
        };
        for (var count = 0L; ;)
        {
            PrefixDeletionResult answer;
            try
            {
                // Progress is reported on the caller's scheduler.
                answer = await sendAsync(request).ConfigureAwait(options.Progress is not null);
            }
            catch (StoreException fault) when (count > 0)
            {
                throw new StoreException(
                    fault.Code, $"{fault.Message} {count} records had been removed. Repeat the call to continue.", fault.IsTransient, fault);
            }

            if (answer.Status == WriteStatus.PreconditionFailed)
            {
                return new DeletePrefixOutcome(answer.Count, IsAsExpected: false);
            }

            count += answer.Count;
            options.Progress?.Report(count);
            if (answer.Next is not { } next)
            {
                return new DeletePrefixOutcome(count, IsAsExpected: !options.IsDryRun || options.ExpectedCount is null || options.ExpectedCount == count);
            }

            request = request with { From = next };
        }
    }
}
