using System.Collections.Immutable;
using OrleansStore.Service.Routing.Calls;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <content>Keeps many leases alive, with one request to each owning bucket.</content>
internal sealed partial class KeyspaceRouter
{
    public async ValueTask<ImmutableArray<TimeSpan?>> KeepLeasesAsync(
        ImmutableArray<LeaseId> leases, RequestContext context, CancellationToken cancellationToken)
    {
        var times = new TimeSpan?[leases.Length];
        using var clock = StartClock(_client.Now, context, cancellationToken);
        var map = _map;
        var parts = Enumerable.Range(0, leases.Length).GroupBy(index => OwnerOf(map, leases[index]))
            .SelectMany(static group => group.Chunk(LeaseId.MaxInKeepAliveKey), static (group, indexes) => (group.Key, indexes)).ToArray();
        var next = -1;
        await Task.WhenAll(Enumerable.Range(0, Math.Min(LeaseParallelism, parts.Length)).Select(async _ =>
        {
            while (Interlocked.Increment(ref next) is var part && part < parts.Length)
            {
                await KeepAsync(parts[part].Key, parts[part].indexes);
            }
        }));
        return [.. times];

        async ValueTask KeepAsync(BucketId owner, int[] indexes)
        {
            var key = LeaseId.KeepAliveKeyOf([.. indexes.Select(index => leases[index])]);
            var answer = await _caller.CallAsync(
                PlanFor(map, owner, ReadConsistency.Linearizable), new ReadTracker(key, ReadConsistency.Linearizable, _options), context, clock);
            if (answer.Status is not (ReadStatus.Found or ReadStatus.NotFound))
            {
                return;
            }

            // The answer for one lease is its record.
            var kept = answer.Record is not { } record ? new TimeSpan[indexes.Length]
                : indexes.Length == 1 ? [LeaseState.TimeToLiveOf(record.Value.Span)]
                : LeaseState.ReadKept(record, indexes.Length);
            for (var i = 0; i < indexes.Length; i++)
            {
                times[indexes[i]] = kept[i];
            }
        }
    }
}
