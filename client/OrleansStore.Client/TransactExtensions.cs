using System.Runtime.CompilerServices;
using OrleansStore.Client.Transactions;

namespace OrleansStore.Client;

/// <summary>Transactions that read, compute and write.</summary>
public static class TransactExtensions
{
    /// <summary>How often a transaction begins again because others have changed what it had read.</summary>
    public const int MaxRounds = 100;

    /// <summary>Reads, computes and writes any keys as if nobody else did anything meanwhile: runs <paramref name="work"/>, and again where others have changed what it had read.</summary>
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
    /// have changed meanwhile. In that case the next round begins.
    /// </param>
    /// <param name="options">The deadline of the whole; null for the default one for each call.</param>
    /// <param name="cancellationToken">Ends the waiting, not a write that is under way.</param>
    /// <returns>What the round gave that was performed. All that it read was true at one instant, also where it wrote nothing.</returns>
    /// <exception cref="StoreException">With <see cref="ErrorCode.Throttled"/> after <see cref="MaxRounds"/> rounds in which others were faster, and other transient codes: nothing was written. With
    /// <see cref="ErrorCode.OutcomeUnknown"/>: the last round may or may not take effect.</exception>
    public static ValueTask<T> TransactAsync<T>(this IStore store, Func<StoreTransaction, ValueTask<T>> work, CallOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentNullException.ThrowIfNull(work);
        return new TransactLoop<T>(store, work, options).RunAsync(cancellationToken);
    }

    /// <inheritdoc cref="TransactAsync{T}(IStore, Func{StoreTransaction, ValueTask{T}}, CallOptions?, CancellationToken)"/>
    public static async ValueTask TransactAsync(this IStore store, Func<StoreTransaction, ValueTask> work, CallOptions? options = null, CancellationToken cancellationToken = default)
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
