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
    ///     tx.Put(alice, $"{int.Parse(from!.GetText()) - 10}");
    ///     tx.Put(bob, $"{int.Parse(to!.GetText()) + 10}");
    /// });
    /// </code></example>
    /// <typeparam name="T">The type of the result.</typeparam>
    /// <param name="store">The store.</param>
    /// <param name="work">What is done in each round. An exception of its own ends the transaction, and nothing is written; but where others have changed what it had read, the next round begins.</param>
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

    /// <inheritdoc cref="TransactAsync{T}"/>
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
}
