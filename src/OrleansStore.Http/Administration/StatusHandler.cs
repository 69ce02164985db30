using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Keyspaces;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;

namespace OrleansStore.Http.Administration;

/// <summary>Shows this datacenter's view of the store. Wakes no bucket.</summary>
internal static class StatusHandler
{
    public static async Task HandleAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        var status = await exchange.AdministerAsync(new StatusRequest());
        Reply.Start(exchange, StatusCodes.Status200OK).ContentType = Texts.Json;
        if (!exchange.IsHead)
        {
            // With many buckets the answer has megabytes. Send it in pieces, so that only a caller that stops reading is disconnected.
            using var json = new JsonReply();
            ContractJson.Write(json.Writer, ToAnswer(status, exchange.Facade.Options.Engine));
            await new PacedOutput(exchange.Http, exchange.Facade.Answers).WriteAsync(json.Finish());
        }
    }

    public static string NameOf(LinkState state) => state switch { LinkState.Up => "up", LinkState.Refused => "refused", _ => "down" };

    private static StatusAnswer ToAnswer(StoreStatus status, string? engine) => new(
        status.Datacenter,
        status.StoreId == StoreId.None ? null : status.StoreId.ToString(),
        status.Epoch.Value,
        [.. status.Datacenters.Select(datacenter => ToEntry(datacenter, status))],
        [.. status.Links.Select(link => ToEntry(link, NameOf(link.Peer, status)))],
        [.. status.Buckets.Select(ToEntry)],
        status.Readiness.IsReady,
        HealthHandler.ReasonsOf(status.Readiness),
        status.Keyspaces.IsEmpty ? null : [.. status.Keyspaces.Select(ToEntry)],
        engine,
        status.Silo);

    private static DatacenterEntry ToEntry(DatacenterStatus datacenter, StoreStatus status) => new(
        datacenter.Id.Value, datacenter.Name, datacenter.Weight,
        status.Silo is null ? null : [.. status.Silos.Where(silo => silo.Datacenter == datacenter.Id).Select(static silo => silo.Name)]);

    // A service that an application implemented reports only datacenters.
    private static string NameOf(DatacenterId peer, StoreStatus status) =>
        status.Silos.FirstOrDefault(each => each.Id == peer).Name ?? status.Datacenters.FirstOrDefault(each => each.Id == peer)?.Name ?? peer.ToString();

    private static LinkEntry ToEntry(LinkStatus link, string peer) => new(
        peer, NameOf(link.State), link.Reason, Milliseconds(link.RoundTrip), Milliseconds(link.Skew), link.QueuedBytes, link.Refused,
        link.Bytes.Sent, link.Bytes.Received);

    private static BucketEntry ToEntry(BucketStatus bucket) => new(
        bucket.Id.Packed, bucket.Primary, bucket.Leader, bucket.Term.Value, bucket.Commit.Value, bucket.Applied.Value, bucket.State, bucket.Replicas);

    private static KeyspaceHealthEntry ToEntry(KeyspaceHealth health)
    {
        var keyspace = KeyspaceHandler.ToAnswer(health.Keyspace);
        return new(
            keyspace.Name, keyspace.Id, keyspace.BucketsInUse ?? keyspace.Buckets, keyspace.Primary, keyspace.State, health.Keyspace.Policy.ToString(),
            health.Led, health.WithoutMajority, health.Unreachable, keyspace.FollowsCallers, keyspace.BucketsInUse is null ? null : true);
    }

    private static double? Milliseconds(TimeSpan? time) => time is { } value ? Math.Round(value.TotalMilliseconds, 3) : null;
}
