using static OrleansStore.Client.Arguments;

namespace OrleansStore.Client;

/// <summary>Turns a failed condition into an exception: <c>await store.PutAsync("k", "v", WriteCondition.NotExists).ThrowIfNotApplied()</c>.</summary>
public static class WriteOutcomeExtensions
{
    /// <summary>Waits for a write and returns its outcome if it was applied, and throws if its condition failed.</summary>
    /// <param name="write">The write. Do not await it elsewhere.</param>
    /// <exception cref="StoreException">With <see cref="ErrorCode.PreconditionFailed"/>. Exceptions of the write itself are passed through.</exception>
    public static async ValueTask<WriteOutcome.Applied> ThrowIfNotApplied(this ValueTask<WriteOutcome> write) =>
        (await write.ConfigureAwait(false)).ThrowIfNotApplied();

    /// <inheritdoc cref="ThrowIfNotApplied(ValueTask{WriteOutcome})"/>
    public static async Task<WriteOutcome.Applied> ThrowIfNotApplied(this Task<WriteOutcome> write) =>
        (await NotNull(write).ConfigureAwait(false)).ThrowIfNotApplied();
}
