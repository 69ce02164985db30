using System.Collections.Immutable;
using OrleansStore.Client.Pipeline;
using OrleansStore.Client.Retries;
using OrleansStore.Contract;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Requests;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Sends many puts or keys in each call of a router. What it leaves without a result is sent on its own. Safe for concurrent use.</summary>
internal sealed class GrainBatches(RouterClient client)
{
    // Up to this many gets are sent together anyway.
    private const int MaxSingleGets = 16;

    // The groups of one batch together fit into the write window.
    private const int MaxConcurrentGroups = 32;
    private const int MaxGroupBytes = 256 * 1024;

    public async ValueTask<PutResult?[]> PutAsync(Request.PutBatch batch, CancellationToken cancellationToken)
    {
        var results = new PutResult?[batch.Puts.Length];
        var count = results.Length > 1 ? await client.Probe.FindGroupCountAsync(batch.Options.Timeout, cancellationToken) : 0;
        var (groups, next, hasEnded) = (count > 0 ? Group(batch.Puts, count) : [], -1, false);
        await Task.WhenAll(Enumerable.Range(0, Math.Min(groups.Count, MaxConcurrentGroups)).Select(async _ =>
        {
            while (!Volatile.Read(ref hasEnded) && Interlocked.Increment(ref next) is var place && place < groups.Count)
            {
                await PutGroupAsync(batch, groups[place], results, cancellationToken);
                if (results[groups[place][0]] is { EndsBatch: true })
                {
                    Volatile.Write(ref hasEnded, true);
                }
            }
        }));
        return results;
    }

    public async ValueTask<BatchedRead[]> GetAsync(Request.GetBatch batch, CancellationToken cancellationToken)
    {
        var (results, options) = (new BatchedRead[batch.Keys.Length], batch.Options ?? ReadOptions.Default);
        if (results.Length <= MaxSingleGets || options is not { Consistency: ReadConsistency.Linearizable, PrefersNearby: false }
            || !batch.Keys.All(IsOrdinary))
        {
            return results;
        }

        for (var (start, isServed) = (0, true); start < results.Length && isServed; start += GetRecords.MaxKeys)
        {
            StoreKey[] keys = [.. batch.Keys.AsSpan(start, Math.Min(GetRecords.MaxKeys, results.Length - start))];
            var reads = await client.RunAsync(
                (Keys: keys, options.Seen),
                static (router, get, time) => router.ExecuteAsync(new GetRecords(get.Keys, new ReadTerms { After = get.Seen?.ToString() }), time),
                static (_, answer) => Attempt<BatchedRead[]>.Answered(Array.ConvertAll(answer, ToRead)),
                options.Timeout, options.Seen, cancellationToken: cancellationToken);
            reads.CopyTo(results, start);
            isServed = Array.Exists(reads, static read => read.IsRead);
        }

        return results;
    }

    private static bool IsOrdinary(StoreKey key) => !key.IsDefault && key.Namespace == NamespaceId.Default;

    private static BatchedRead ToRead(ReadResult? read) =>
        new(read?.Status is ReadStatus.Found or ReadStatus.NotFound, read?.Record is { } record ? StoreItems.Of(record) : null);

    /// <summary>Returns the indexes of the puts for each transaction. Large puts are left out, because they gain nothing from company.</summary>
    private static List<List<int>> Group(ImmutableArray<Operation> puts, int count)
    {
        List<List<int>> groups = [];
        Dictionary<int, (List<int> Indexes, int Bytes)> open = [];
        foreach (var index in Enumerable.Range(0, puts.Length).Where(index => IsOrdinary(puts[index].Key) && PutBatch.SizeOf(puts[index]) <= MaxGroupBytes))
        {
            var (position, size) = (KeyPlacement.BucketOf(puts[index].Key.Bytes.Span, count), PutBatch.SizeOf(puts[index]));
            if (!open.TryGetValue(position, out var group) || group.Indexes.Count == StoreLimits.MaxOperations || group.Bytes + size > MaxGroupBytes)
            {
                group = ([], 0);
                groups.Add(group.Indexes);
            }

            group.Indexes.Add(index);
            open[position] = (group.Indexes, group.Bytes + size);
        }

        return groups;
    }

    private async Task PutGroupAsync(Request.PutBatch batch, List<int> indexes, PutResult?[] results, CancellationToken cancellationToken)
    {
        ImmutableArray<Operation> puts = [.. indexes.Select(index => batch.Puts[index])];
        var transaction = new Transaction(batch.Options.OnlyIfAbsent ? [.. puts.Select(static put => Guard.NotExists(put.Key))] : [], puts);
        try
        {
            var outcome = await client.PutGroupAsync(transaction, batch.Options.Timeout, batch.Options.Seen, cancellationToken);
            if (outcome is WriteOutcome.Applied applied)
            {
                foreach (var (index, operation) in indexes.Zip(applied.Operations))
                {
                    results[index] = new(new WriteOutcome.Applied(applied.RequestId, applied.Revision, applied.DurableCopies, [operation]));
                }
            }
            else if (outcome is WriteOutcome.PreconditionFailed { FailedGuard: { } failed })
            {
                results[indexes[failed]] = new(new WriteOutcome.PreconditionFailed(outcome.RequestId, failedGuard: 0));
            }
        }
        catch (StoreException e) when (e.Code == ErrorCode.IdempotencyMismatch)
        {
            // A split has divided the group.
            client.Probe.Forget();
        }
        catch (StoreException e)
        {
            // Single puts find out which one has caused a refusal.
            indexes.ForEach(index => results[index] = PutResult.IsOfOnePut(e) ? null : new PutResult(e));
        }
    }
}
