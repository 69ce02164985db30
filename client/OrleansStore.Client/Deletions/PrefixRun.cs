namespace OrleansStore.Client.Deletions;

/// <summary>Removes the records of a prefix with a sequence of requests, over any transport.</summary>
internal static class PrefixRun
{
    /// <summary>Runs until nothing is left to do.</summary>
    /// <param name="prefix">The key prefix.</param>
    /// <param name="options">The options of the deletion.</param>
    /// <param name="sendAsync">Sends a request, with retries.</param>
    /// <param name="noun">What is removed, for messages.</param>
    /// <param name="keepsContext">Whether every request is sent from the caller's scheduler.</param>
    /// <exception cref="StoreException">A request was refused, or not served in time; the message says how many records had been removed.</exception>
    public static async ValueTask<DeletePrefixOutcome> RunAsync(
        ReadOnlyMemory<byte> prefix, DeletePrefixOptions options, Func<PrefixDeletion, ValueTask<PrefixDeletionResult>> sendAsync,
        string noun = "records", bool keepsContext = false)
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
                answer = await sendAsync(request).ConfigureAwait(keepsContext || options.Progress is not null);
            }
            catch (StoreException fault) when (count > 0)
            {
                throw new StoreException(
                    fault.Code, $"{fault.Message} {count} {noun} had been removed. Repeat the call to continue.", fault.IsTransient, fault);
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
