using static OrleansStore.Client.Arguments;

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
    public static async Task<WriteOutcome.Applied> ThrowIfNotApplied(this Task<WriteOutcome> write) =>
        (await NotNull(write).ConfigureAwait(false)).ThrowIfNotApplied();

    /// <summary>Waits for a write, and returns true if it was applied, or false if its condition failed.</summary>
    /// <param name="write">The write. Do not await it elsewhere.</param>
    /// <exception cref="StoreException">With <see cref="ErrorCode.OutcomeUnknown"/>. Exceptions of the write itself are passed through.</exception>
    public static async ValueTask<bool> ThrowIfUnknown(this ValueTask<WriteOutcome> write) => await write.ConfigureAwait(false) switch
    {
        WriteOutcome.Unknown unknown => throw unknown.ToException(),
        var outcome => outcome is WriteOutcome.Applied,
    };

    /// <summary>Waits for an update, and returns the record after it, or null if there is none.</summary>
    /// <exception cref="StoreException">With <see cref="ErrorCode.OutcomeUnknown"/>. Exceptions of the update itself are passed through.</exception>
    public static async ValueTask<StoreItem<T>?> ThrowIfUnknown<T>(this ValueTask<UpdateOutcome<T>> update) =>
        (await update.ConfigureAwait(false)).ThrowIfUnknown();

    /// <summary>Creates the exception for a lock or lease request with an unknown outcome. The caller may retry, because an orphan expires.</summary>
    /// <param name="outcome">The outcome.</param>
    /// <param name="kind">"lock" or "lease".</param>
    internal static StoreException ToExpiringFailure(this WriteOutcome outcome, string kind) => new(
        ErrorCode.Unavailable,
        $"The store did not answer in time. If the {kind} exists, it expires after its time to live.",
        isTransient: true,
        (outcome as WriteOutcome.Unknown)?.Cause);
}
