using System.Buffers.Binary;
using System.Text;
using OrleansStore.Buckets.Records;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Policies;
using OrleansStore.Service.Routing.Reads;
using OrleansStore.Service.Routing.Routes;
using OrleansStore.Service.Status;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <summary>Moves the primary datacenter of a keyspace here if most of its requests arrive here. Safe for concurrent use.</summary>
internal sealed class CallerFollower(RouterEnvironment environment, KeyspaceRoutes routes, BucketReader reader)
{
    private static readonly TimeSpan ExchangeTimeout = TimeSpan.FromSeconds(5);

    private readonly CallerCensus _callers = new();

    // Distinguishes this process's rate record from those of the other silos in the datacenter.
    private ulong? _censusId;

    /// <summary>Counts a request that needs a leader. At the end of each window, it compares the rates in the background.</summary>
    public void CountRequest(Keyspace keyspace)
    {
        if (_callers.Count(environment.Now) is { } rate)
        {
            // Not awaited: the task has its own timeout, and the next window retries after a failure.
            _ = FollowCallersAsync(keyspace, rate);
        }
    }

    private async Task FollowCallersAsync(Keyspace keyspace, long rate)
    {
        var (here, everywhere) = await ExchangeRatesAsync(rate);
        var canLead = keyspace.Layout.IsRing
            ? routes.Map.Topology.Find(environment.Home) is { IsDraining: false }
            : keyspace.Layout.Synchronous.Contains(environment.Home);
        if (!_callers.ShouldLead(here, everywhere) || !canLead || keyspace.Primary == environment.Home)
        {
            return;
        }

        var (started, status) = (environment.Now, nameof(WriteStatus.Applied));
        try
        {
            await environment.Status.PutKeyspaceAsync(
                new KeyspaceWish(keyspace.Name) { Primary = environment.Datacenter, KeepsFollowing = true, Expected = keyspace.Changed },
                CancellationToken.None);
        }
        catch (StoreException refusal)
        {
            // An operator has changed the keyspace meanwhile, or too few datacenters agree. The next window decides anew.
            status = refusal.Code.ToString();
        }

        environment.Metrics.CountRequest("follow-callers", status, environment.Now - started);
    }

    /// <summary>Publishes this router's rate, and sums the rates of all routers. Returns zeros if the bucket does not respond.</summary>
    private async Task<(long Here, long Everywhere)> ExchangeRatesAsync(long rate)
    {
        byte[] local = [.. SilentRecords.CallersPrefix.Span, .. Encoding.ASCII.GetBytes($"{environment.Home}/")];
        var key = new StoreKey(NamespaceId.System, (byte[])[.. local, .. Encoding.ASCII.GetBytes($"{_censusId ??= environment.Random.NextUInt64():x}")]);
        var value = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(value, rate);
        var context = new RequestContext(ExchangeTimeout, InternalPrincipal.Store);
        using var clock = environment.StartClock(context, CancellationToken.None);
        var put = Transaction.Of(Operation.Put(key, value, expiry: Expiry.After(3 * CallerCensus.Window)));
        await routes.CallOwnerAsync(key, new WriteTracker(put, default(RequestIdentity), environment.Options), context, clock);
        var rates = new ScanRequest(NamespaceId.System, SilentRecords.CallersPrefix, limit: ScanRequest.MaxLimit);
        var page = await reader.ReadPartitionAsync(rates, context, clock);
        return (page.Records.Where(record => record.Key.Bytes.Span.StartsWith(local)).Sum(RateOf), page.Records.Sum(RateOf));

        static long RateOf(StoreRecord record) => BinaryPrimitives.ReadInt64LittleEndian(record.Value.Span);
    }
}
