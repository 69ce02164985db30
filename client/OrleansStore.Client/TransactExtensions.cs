using System.Runtime.CompilerServices;
using OrleansStore.Client.Transactions;
using static OrleansStore.Client.Arguments;

namespace OrleansStore.Client;

/// <summary>Transactions that read, compute and write.</summary>
public static class TransactExtensions
{
    /// <summary>The maximum number of rounds that a transaction runs if other callers keep changing the records that it read.</summary>
    public const int MaxRounds = 100;

    /// <summary>
    /// Runs <paramref name="work"/> as a serializable transaction over any keys. The work runs again if another caller changed a record that it read.
    /// </summary>
    /// <example><code>
    /// await store.TransactAsync(async tx =&gt;
    /// {
    ///     var (from, to) = (await tx.GetAsync(alice), await tx.GetAsync(bob));
    ///     await tx.UpdateAsync(alice, $"{int.Parse(from!.GetText()) - 10}");
    ///     await tx.UpdateAsync(bob, $"{int.Parse(to!.GetText()) + 10}");
    /// });
    /// </code></example>
    /// <typeparam name="T">The type of the result.</typeparam>
    /// <param name="store">The store.</param>
    /// <param name="work">
    /// Runs once per round, on the caller's scheduler. If it throws, nothing is written and the transaction ends, unless the records that it read
    /// have changed meanwhile. In that case the next round begins. Between distant datacenters, the first round may see outdated records.
    /// </param>
    /// <param name="options">The timeout of the whole transaction; null for the default timeout on each call.</param>
    /// <param name="cancellationToken">Stops waiting for the result. A write in flight may still take effect.</param>
    /// <returns>The result of the round that committed. All its reads were valid at one instant, even if it wrote nothing.</returns>
    /// <exception cref="StoreException">
    /// With <see cref="ErrorCode.Throttled"/> after <see cref="MaxRounds"/> conflicting rounds, and with other transient codes, nothing was written. With
    /// <see cref="ErrorCode.OutcomeUnknown"/>, the last round may or may not take effect. With <see cref="ErrorCode.PreconditionFailed"/>, a condition or the
    /// bound of an increment failed although the reads were unchanged, and nothing was written.
    /// </exception>
    public static ValueTask<T> TransactAsync<T>(
        this IStore store,
        Func<StoreTransaction, ValueTask<T>> work,
        CallOptions? options = null,
        CancellationToken cancellationToken = default) =>
        new TransactLoop<T>(NotNull(store), NotNull(work), options).RunAsync(cancellationToken);

    /// <inheritdoc cref="TransactAsync{T}(IStore, Func{StoreTransaction, ValueTask{T}}, CallOptions?, CancellationToken)"/>
    public static async ValueTask TransactAsync(
        this IStore store,
        Func<StoreTransaction, ValueTask> work,
        CallOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        await store.TransactAsync(
            async transaction =>
            {
                await work(transaction).ConfigureAwait(false);
                return true;
            },
            options,
            cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="TransactAsync{T}(IStore, Func{StoreTransaction, ValueTask{T}}, CallOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<T> TransactAsync<T>(this IStore store, Func<StoreTransaction, ValueTask<T>> work, CancellationToken cancellationToken) =>
        store.TransactAsync(work, options: null, cancellationToken);

    /// <inheritdoc cref="TransactAsync{T}(IStore, Func{StoreTransaction, ValueTask{T}}, CallOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask TransactAsync(this IStore store, Func<StoreTransaction, ValueTask> work, CancellationToken cancellationToken) =>
        store.TransactAsync(work, options: null, cancellationToken);
}
