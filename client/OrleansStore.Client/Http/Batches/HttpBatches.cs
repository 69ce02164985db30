using System.Collections.Immutable;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Client.Pipeline;
using OrleansStore.Client.Retries;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Batches;

/// <summary>Divides the puts or keys of a batch into requests that the server accepts, and sends them one after another.</summary>
/// <param name="environment">The connections and the keyspace.</param>
/// <param name="tickets">The source of request ids.</param>
internal sealed class HttpBatches(CallEnvironment environment, WriteTickets tickets)
{
    // A request must fit into the timeout of an attempt.
    private const int MaxPutsPerRequest = 4096;
    private const int MaxBytesPerRequest = 1024 * 1024;
    private const int MaxKeysPerRequest = 256;

    // The number of buckets of the keyspace, from the last response. Until there is one, all keys are assumed to share a bucket.
    private volatile int _bucketCount = 1;

    public async ValueTask<PutResult?[]> PutAsync(Request.PutBatch batch, CancellationToken cancellationToken)
    {
        var results = new PutResult?[batch.Puts.Length];
        foreach (var put in batch.Puts)
        {
            HttpLimits.CheckPut(put);
        }

        for (List<int> open = [.. Enumerable.Range(0, results.Length)]; open.Count > 1;)
        {
            var taken = TakeRequest(batch.Puts, ref open);
            if (taken.Count > 1)
            {
                var call = await SendAsync(new([.. taken.Select(index => batch.Puts[index])], batch.Options.OnlyIfAbsent), batch.Options, cancellationToken)
                    .ConfigureAwait(false);
                for (var i = 0; i < taken.Count; i++)
                {
                    results[taken[i]] = call.Results[i];
                }

                _bucketCount = call.BucketCount ?? 1;
                if (!call.IsSupported || call.Results.Any(static result => result?.EndsBatch == true))
                {
                    break;
                }
            }
        }

        return results;
    }

    public async ValueTask<BatchedRead[]> GetAsync(Request.GetBatch batch, CancellationToken cancellationToken)
    {
        var results = new BatchedRead[batch.Keys.Length];
        for (var start = 0; start < results.Length - 1; start += MaxKeysPerRequest)
        {
            var keys = batch.Keys.Slice(start, Math.Min(MaxKeysPerRequest, results.Length - start));
            var call = new GetManyCall([.. keys.Select(HttpLimits.Check)], batch.Options ?? ReadOptions.Default);
            try
            {
                if (await environment.RunAsync(call, batch.Options, cancellationToken).ConfigureAwait(false) is not { } reads)
                {
                    break;
                }

                reads.CopyTo(results, start);
            }
            catch (StoreException e) when (e.Code == ErrorCode.ValueTooLarge)
            {
                // The response exceeds MaxAnswerBytes, which the single records may not.
                break;
            }
        }

        return results;
    }

    /// <summary>Removes the puts of the next request from the open ones, and returns them. It takes at least one.</summary>
    private List<int> TakeRequest(ImmutableArray<Operation> puts, ref List<int> open)
    {
        List<int> taken = [], left = [];
        var (counts, bytes, bucketCount) = (new Dictionary<int, int>(), 0, _bucketCount);
        foreach (var index in open)
        {
            var size = PutBatch.SizeOf(puts[index]);
            var fits = taken.Count == 0 || (taken.Count < MaxPutsPerRequest && bytes + size <= MaxBytesPerRequest);
            var bucket = fits ? KeyPlacement.BucketOf(puts[index].Key.Bytes.Span, bucketCount) : 0;
            if (fits && counts.GetValueOrDefault(bucket) is < StoreLimits.MaxOperations and var count)
            {
                (counts[bucket], bytes) = (count + 1, bytes + size);
                taken.Add(index);
            }
            else
            {
                left.Add(index);
            }
        }

        open = left;
        return taken;
    }

    private async ValueTask<PutManyCall> SendAsync(PutBatch batch, CallOptions options, CancellationToken cancellationToken)
    {
        PutManyCall? call = null;
        try
        {
            await tickets.CommitAsync(null, options.Timeout, (ticket, left) =>
                new HttpAttempts<WriteOutcome>(environment, call = new PutManyCall(batch, ticket), options.Seen)
                    .RunAsync(options.Timeout is null ? null : left, timeToLive: null, cancellationToken)).ConfigureAwait(false);
        }
        catch (OutcomeUnknownException)
        {
            // The results of the call say which puts this concerns.
        }

        return call!;
    }
}
