using OrleansStore.Contract;
using OrleansStore.Files.Silos;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Access.Modes;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Work;
using OrleansStore.Storage.Tables;

namespace OrleansStore.Http.Administration;

/// <summary>Shows the health and the traffic of every silo, so that a caller needs only one address. Wakes no bucket.</summary>
internal static class SilosHandler
{
    public static async Task HandleAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        var reports = await exchange.AdministerAsync(new ListSilosRequest());
        await Reply.LongJsonAsync(exchange, new SilosAnswer(exchange.Facade.Store.Datacenter, RequestTotals.BoundsMs, [.. reports.Select(ToEntry)]));
    }

    private static SiloEntry ToEntry(SiloReport report)
    {
        var readiness = new Readiness([.. report.Reasons]);
        var links = report.Links.Select(static link => new SiloLinkEntry(link.Peer, StatusHandler.NameOf(link.State), link.Reason, link.RoundTripMs));
        return new(
            report.Datacenter, report.Silo, report.UptimeMs, readiness.IsReady, HealthHandler.ReasonsOf(readiness), [.. links], report.Reads, report.Writes,
            report.Failed, report.Protection is { } own ? ToEntry(own) : null, report.Workers?.Select(ToEntry).ToList(),
            report.Tables is { } tables ? ToEntry(tables) : null, report.Flows.Select(ToEntry).ToList());
    }

    private static FlowEntry ToEntry(FlowStatus flow) => new(flow.Keyspace, flow.User, flow.Running, flow.Waiting, flow.EndedPerSecond, flow.RefusedPerSecond);

    private static TablesEntry ToEntry(TableStatistics tables) => new(
        tables.Tables, tables.DiskBytes, tables.PendingMerges, tables.CachedBytes,
        tables.CacheHits + tables.BlockReads is > 0 and var all ? (double)tables.CacheHits / all : null);

    private static ProtectionEntry ToEntry(SiloProtection own) => new(
        EncryptionHandler.NameOf(own.Encryption), AccessModeNames.Of(own.Access), own.Tls, own.RequiresClientCertificate, own.Release, own.MemoryUsedBytes,
        own.MemoryLimitBytes, own.EncryptsBackups, ToWallTime(own.CertificateExpiry));

    private static WorkerEntry ToEntry(WorkerStatus worker) => new(
        worker.Name, worker.Running, worker.Failures, worker.ConsecutiveFailures, ToWallTime(worker.LastSuccess), ToWallTime(worker.LastFailure),
        worker.LastError);

    private static WallTime? ToWallTime(DateTimeOffset? time) => time is { } known ? new WallTime(known.ToUnixTimeMilliseconds()) : null;
}
