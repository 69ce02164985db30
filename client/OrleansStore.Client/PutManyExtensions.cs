using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using OrleansStore.Client.Pipeline;
using static OrleansStore.Client.Arguments;

namespace OrleansStore.Client;

/// <summary>Writes many independent records with one call.</summary>
public static class PutManyExtensions
{
    /// <summary>The maximum number of puts in one call.</summary>
    public const int MaxPuts = 10_000;

    private const int MaxConcurrentPuts = 16;

    /// <summary>Puts many records, each at most once. Up to 128 puts of a bucket share one log entry.</summary>
    /// <remarks>
    /// The call is not atomic, and the puts have no order. A put that is refused does not stop the others. If the store itself fails, the remaining puts are
    /// not sent.
    /// </remarks>
    /// <param name="store">The store.</param>
    /// <param name="puts">At most <see cref="MaxPuts"/> puts of different keys. Their values are not copied, so do not modify them during the call.</param>
    /// <param name="options">The condition and the timeout; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the call. Any of the puts may still take effect.</param>
    /// <returns>One outcome for each put, in their order. All are applied, unless <see cref="PutManyOptions.OnlyIfAbsent"/> is set.</returns>
    /// <exception cref="PutManyException">A put was refused or not sent, or its outcome is unknown. The exception has the result of each put.</exception>
    /// <exception cref="ArgumentException">There are too many operations, a key appears twice, or an operation is not a put or names a keyspace.</exception>
    public static async ValueTask<ImmutableArray<WriteOutcome>> PutManyAsync(
        this IStore store, IEnumerable<Operation> puts, PutManyOptions? options = null, CancellationToken cancellationToken = default) =>
        PutManyException.OutcomesOf(await store.TryPutManyAsync(puts, options, cancellationToken).ConfigureAwait(false));

    /// <inheritdoc cref="PutManyAsync(IStore, IEnumerable{Operation}, PutManyOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<ImmutableArray<WriteOutcome>> PutManyAsync(this IStore store, IEnumerable<Operation> puts, CancellationToken cancellationToken) =>
        store.PutManyAsync(puts, options: null, cancellationToken);

    /// <summary>Puts many records, and returns the failure of a put as its result.</summary>
    internal static async ValueTask<ImmutableArray<PutResult>> TryPutManyAsync(
        this IStore store, IEnumerable<Operation> puts, PutManyOptions? options = null, CancellationToken cancellationToken = default)
    {
        var request = new Request.PutBatch(Check(puts), options ?? new());
        var results = NotNull(store) is IForwardingStore { Transport: { SupportsBatches: true } transport }
            ? await transport.ExecuteAsync(request, cancellationToken).ConfigureAwait(transport.Settings.KeepsContext)
            : new PutResult?[request.Puts.Length];
        var unsent = Array.Find(results, static result => result?.EndsBatch == true)?.ForUnsent();
        var single = new WriteOptions { Timeout = request.Options.Timeout, Seen = request.Options.Seen };
        var condition = request.Options.OnlyIfAbsent ? WriteCondition.NotExists : WriteCondition.None;
        int[] open = [.. Enumerable.Range(0, results.Length).Where(index => results[index] is null)];
        var next = -1;

        // The workers continue on the caller's scheduler, which a grain needs.
        await Task.WhenAll(Enumerable.Range(0, Math.Min(open.Length, MaxConcurrentPuts)).Select(async _ =>
        {
            for (var place = Interlocked.Increment(ref next); place < open.Length; place = Interlocked.Increment(ref next))
            {
                var result = results[open[place]] =
                    unsent ?? await PutAsync(store, condition.Guarding(request.Puts[open[place]]), single, cancellationToken).ConfigureAwait(true);
                if (result.EndsBatch)
                {
                    unsent ??= result.ForUnsent();
                }
            }
        })).ConfigureAwait(false);
        return [.. results.Select((result, index) => result!.WithKey(request.Puts[index].Key))];
    }

    private static async ValueTask<PutResult> PutAsync(IStore store, Transaction put, WriteOptions options, CancellationToken cancellationToken)
    {
        try
        {
            return new PutResult(await store.CommitAsync(put, options, cancellationToken).ConfigureAwait(false));
        }
        catch (StoreException refusal)
        {
            return new PutResult(refusal);
        }
    }

    private static ImmutableArray<Operation> Check(IEnumerable<Operation> puts)
    {
        ImmutableArray<Operation> all = [.. NotNull(puts).Take(MaxPuts + 1)];
        HashSet<StoreKey> keys = new(all.Length);
        for (var i = 0; i < all.Length; i++)
        {
            var mistake = i == MaxPuts ? $"One call takes at most {MaxPuts} puts."
                : all[i] is not { Kind: OperationKind.Put, Keyspace: null } ? $"Operation {i} is not a put, or names a keyspace."
                : !keys.Add(all[i].Key) ? $"Operation {i} has the key of an earlier one. The puts have no order, so their keys must differ."
                : null;
            if (mistake is not null)
            {
                throw new ArgumentException(mistake, nameof(puts));
            }
        }

        return all;
    }
}
