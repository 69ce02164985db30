namespace OrleansStore.Client;

/// <summary>Extension methods for writes that are still in progress.</summary>
public static class WriteOutcomeExtensions
{
    /// <summary>
    /// Waits for a write and returns its outcome if it was applied, and throws otherwise: <c>await store.PutAsync("k", "v").ThrowIfNotApplied()</c>.
    /// </summary>
    /// <param name="write">The write. Do not await it elsewhere.</param>
    /// <exception cref="StoreException">
    /// The code is <see cref="ErrorCode.PreconditionFailed"/> or <see cref="ErrorCode.OutcomeUnknown"/>. Exceptions of the write itself are passed through.
    /// </exception>
    public static async ValueTask<WriteOutcome.Applied> ThrowIfNotApplied(this ValueTask<WriteOutcome> write) =>
        (await write.ConfigureAwait(false)).ThrowIfNotApplied();

    /// <inheritdoc cref="ThrowIfNotApplied(ValueTask{WriteOutcome})"/>
    public static async Task<WriteOutcome.Applied> ThrowIfNotApplied(this Task<WriteOutcome> write)
    {
        ArgumentNullException.ThrowIfNull(write);
        return (await write.ConfigureAwait(false)).ThrowIfNotApplied();
    }
}
