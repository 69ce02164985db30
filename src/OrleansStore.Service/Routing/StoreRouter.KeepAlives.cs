using System.Collections.Immutable;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;

namespace OrleansStore.Service.Routing;

/// <content>Keeps many leases alive, with one request to each owning bucket.</content>
public sealed partial class StoreRouter
{
    /// <inheritdoc/>
    public async ValueTask<ImmutableArray<TimeSpan?>> KeepLeasesAsync(
        ImmutableArray<LeaseId> leases, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(leases.Length, StoreLimits.MaxKeptLeases, nameof(leases));
        CheckTimeout(context);
        foreach (var lease in leases)
        {
            Demand(context.Principal, new AccessRequest(StoreAction.Read, NamespaceId.System, lease.KeepAliveKey.Bytes));
        }

        var times = new TimeSpan?[leases.Length];
        if (!_inFlight.TryEnter())
        {
            _metrics.CountRequest("keep-leases", nameof(ReadStatus.Throttled), TimeSpan.Zero);
            return [.. times];
        }

        var started = _client.Now;
        var status = GaveUp;
        try
        {
            using var clock = StartClock(started, context, cancellationToken);
            var map = _map;
            var parts = Enumerable.Range(0, leases.Length).GroupBy(place => HomeOf(map, leases[place]))
                .SelectMany(static home => home.Chunk(LeaseId.MaxInKeepAliveKey), static (home, places) => (home.Key, places)).ToArray();
            var next = -1;
            await Task.WhenAll(Enumerable.Range(0, Math.Min(LeaseParallelism, parts.Length)).Select(async _ =>
            {
                while (Interlocked.Increment(ref next) is var part && part < parts.Length)
                {
                    await KeepAsync(parts[part].Key, parts[part].places);
                }
            }));
            status = nameof(ReadStatus.Found);
            return [.. times];

            async ValueTask KeepAsync(BucketId home, int[] places)
            {
                var key = LeaseId.KeepAliveKeyOf([.. places.Select(place => leases[place])]);
                var answer = await _caller.CallAsync(
                    PlanFor(map, home, ReadConsistency.Linearizable), new ReadFate(key, ReadConsistency.Linearizable, _options), context, clock);
                if (answer.Status is not (ReadStatus.Found or ReadStatus.NotFound))
                {
                    return;
                }

                // The answer for one lease is its record.
                var kept = answer.Record is not { } record ? new TimeSpan[places.Length]
                    : places.Length == 1 ? [LeaseState.TimeToLiveOf(record.Value.Span)]
                    : LeaseState.ReadKept(record, places.Length);
                for (var i = 0; i < places.Length; i++)
                {
                    times[places[i]] = kept[i];
                }
            }
        }
        finally
        {
            _inFlight.Exit();
            _metrics.CountRequest("keep-leases", status, _client.Now - started);
        }
    }
}
