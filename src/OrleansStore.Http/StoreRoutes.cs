using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Http.Administration;
using OrleansStore.Http.Batches;
using OrleansStore.Http.Collections;
using OrleansStore.Http.Deletions;
using OrleansStore.Http.Keyspaces;
using OrleansStore.Http.KeyValue;
using OrleansStore.Http.Leases;
using OrleansStore.Http.Listings;
using OrleansStore.Http.Locks;
using OrleansStore.Http.Metrics;
using OrleansStore.Http.OpenApi;
using OrleansStore.Http.Outcomes;
using OrleansStore.Http.Queues;
using OrleansStore.Http.Routing;
using OrleansStore.Http.Scans;
using OrleansStore.Http.Transactions;
using OrleansStore.Http.Watches;
using OrleansStore.Http.WebConsole;
using static OrleansStore.Http.OpenApi.ApiParameter;
using static OrleansStore.Http.OpenApi.ApiParameters;
using static OrleansStore.Http.Problems.ProblemTypes;

namespace OrleansStore.Http;

/// <summary>Every operation of the REST API, with the metadata of the OpenAPI document. To add one, add a statement here.</summary>
internal static class StoreRoutes
{
    public static void Map(RouteGroup api, MetricsHandler metrics, OpenApiHandler openApi, CancellationToken stopping)
    {
        var data = api with { IsPerKeyspace = true };
        MapKeys(data with { Tag = "keys" }, stopping);
        BatchRoutes.Map(data with { Tag = "keys" });
        FileRoutes.Map(data with { Tag = "files" });
        MapTransactions(data with { Tag = "transactions" });
        CollectionRoutes.Map(data with { Tag = "collections" });
        DocumentRoutes.Map(data with { Tag = "collections" });
        QueueRoutes.Map(data with { Tag = "queues" }, stopping);
        MapLocks(data with { Tag = "locks" });
        MapLeases(data with { Tag = "leases" });
        ServiceRoutes.Map(api with { Tag = "services" }, stopping);
        MapKeyspaces(api with { Tag = "keyspaces" });
        MapAdministration(api);
        MapBuckets(data);
        MapEncryption(api);
        SiloRoutes.Map(api with { Tag = "silos" });
        DiskRoutes.Map(api with { Tag = "disks" });
        BackupRoutes.Map(api with { Tag = "backups" });
        BackupRoutes.MapExports(data with { Tag = "backups" });
        AccessRoutes.Map(api with { Tag = "access" });
        MapMonitoring(api with { IsGuarded = false }, metrics, openApi, stopping);
        MapConsole(api with { Tag = "console", IsGuarded = false, Entry = RouteEntry.Open });
    }

    private static void MapKeys(RouteGroup api, CancellationToken stopping)
    {
        api.Get("/v1/kv/{**key}", "getKey", ReadHandler.HandleAsync, "Reads a record.")
            .With([Key, .. ReadOptions, .. Preconditions, ETag, BucketHeader, PositionHeader, .. RecordHeaders])
            .Returns(200, "The value, with the content type that it was put with.", Texts.DefaultContentType)
            .Returns(304, "The caller already has this revision.").Fails(NotFound);
        api.Put("/v1/kv/{**key}", "putKey", WriteHandler.PutAsync, "Creates or replaces a record.")
            .With([Key, TimeToLive, AttachedLease, HeldLocks, .. Preconditions, .. Idempotency, Prefer, ETag, BucketHeader, PositionHeader])
            .Body(json: null, isRequired: false).Returns<PutAnswer>(200, "Replaced.").Returns<PutAnswer>(201, "Created.")
            .Fails(QuotaExceeded, DuplicateValue, InvalidDocument);
        api.Map([HttpMethods.Patch], "/v1/kv/{**key}", "incrementKey", IncrementHandler.HandleAsync, "Adds to the decimal number in a record.")
            .WithDescription("A missing record counts as 0. The record keeps its content type.")
            .With(Key, Number("increment", "The amount to add.") with { IsRequired = true })
            .With(Number("min", "The lowest result allowed."), Number("max", "The highest result allowed."))
            .With(TimeToLive with { Description = "The time to live of the record if the increment creates it. An existing record keeps its expiry." })
            .With([HeldLocks, .. Preconditions, .. Idempotency, Prefer, ETag, BucketHeader, PositionHeader])
            .Returns<IncrementAnswer>().Fails(NotANumber, OutOfRange, QuotaExceeded, InvalidDocument);
        api.Delete("/v1/kv/{**key}", "deleteKey", WriteHandler.DeleteAsync, "Deletes a record.")
            .With([Key, HeldLocks, .. Preconditions, .. Idempotency, Prefer, BucketHeader, PositionHeader]).Returns(204, "Deleted.").Fails(NotFound);
        api.Get("/v1/kv", "scan", ScanHandler.HandleAsync, "Lists keys in order, over all buckets.")
            .WithDescription("A scan is not a snapshot, but a key that exists throughout appears exactly once.")
            .With([Prefix, Start, End, Limit, Cursor, Flag("values", "Returns the values too."), .. ReadOptions])
            .With(new ApiParameter(
                "order",
                "`descending` begins with the highest key. `start` remains the lower bound, and `end` the upper one.",
                Schema: "'type':'string','enum':['ascending','descending'],'default':'ascending'"))
            .With(new ApiParameter("at", "Reads the state at this time.", Schema: "'type':'string','format':'date-time'"))
            .With(new ApiParameter(
                "deleted",
                "With `at`: lists the records deleted since then. `known` also accepts buckets whose history begins later.",
                Schema: "'oneOf':[{'type':'boolean'},{'type':'string','enum':['known']}]"))
            .With(PositionHeader).Returns<ScanAnswer>();
        api.Delete("/v1/kv", "deleteKeys", PrefixDeletionHandler.HandleAsync, "Deletes all records whose keys start with `prefix`.")
            .WithDescription("This is not atomic. Repeat the request with `cursor` until `next` is null.")
            .With(Prefix with { IsRequired = true }, Flag("dry-run", "Only counts the records."))
            .With(Number("expect", "Deletes nothing unless there are this many records.", 0))
            .With(Cursor, HeldLocks, Idempotency[0], PositionHeader).Returns<PrefixDeletionAnswer>().Fails(CountDiffers);
        api.Get("/v1/count", "count", CountHandler.HandleAsync, "Counts the records of a range without reading them.")
            .WithDescription("Each bucket is counted at one instant, but the buckets are not counted at the same instant unless `at` is given.")
            .With([Prefix, Start, End, .. ReadOptions.Where(static option => option.In == ApiLocation.Query), PositionHeader])
            .With(new ApiParameter("at", "Counts the records at this time.", Schema: "'type':'string','format':'date-time'"))
            .Returns<CountAnswer>();
        api.Map([HttpMethods.Get], "/v1/watch", "watch", new WatchHandler(stopping).HandleAsync, "Waits for changes of a key or a range.")
            .WithDescription(
                "Changes of a bucket come in order and exactly once. Without `wait`, the response is an endless stream of the same events, as " +
                $"`{WatchFormat.Events}` or `{WatchFormat.Lines}`, which needs a streaming client.")
            .With(new("key", "One key, in place of a range."), Prefix, Start, End, new("from", "Resumes after the event with this token."))
            .With(Number("revision", "Starts with the changes of this revision, which may be in the future. All keys must share a bucket.", 1))
            .With(Flag("initial", "In a stream: lists the existing records first."), Flag("values", "Includes the values.", byDefault: true))
            .With(Flag("previous", "Includes the record before each change."))
            .With(new ApiParameter("wait", "Returns one page, after waiting up to this long: at most `60s`.") { IsRequired = true })
            .With(Flag("files", "Watches files. A change then has `type`, `path` and `revision`, and describes the `file` and the `previous` one."))
            .With(new ApiParameter(HeaderNames.LastEventId, "Like `from`, and takes precedence over it.", ApiLocation.Header))
            .With(new ApiParameter(
                HeaderNames.Heartbeat, "The longest silence in milliseconds.", ApiLocation.Header, "'type':'integer','minimum':1000,'maximum':30000"))
            .Returns<WatchAnswer>().Fails(Compacted);
    }

    private static void MapTransactions(RouteGroup api)
    {
        api.Post("/v1/txn", "transact", TransactionHandler.HandleAsync, "Runs an atomic transaction over any keys and files.")
            .With([.. Idempotency, Prefer, BucketHeader, PositionHeader]).Body(typeof(TransactionBody)).Returns<TransactionAnswer>()
            .Fails(PreconditionFailed, LockLost, LeaseEnded, LeaseLimit, NotANumber, OutOfRange, QuotaExceeded, KeyspaceNotFound, KeyspaceDeleting)
            .Fails(NotFound, UploadNotFound, FileChanged, CrossBucket, RangeTooLarge, DuplicateValue, InvalidDocument);
        api.Post("/v1/outcomes", "getOutcome", OutcomeHandler.HandleAsync, "Finds out whether a write took effect.")
            .WithDescription("If the store does not know the request id, it records that the write never happened and refuses a delayed attempt.")
            .With(BucketHeader, PositionHeader).Body(typeof(OutcomeQueryBody)).Returns<OutcomeAnswer>().Fails(OutcomeUnknown);
    }

    private static void MapLocks(RouteGroup api)
    {
        api.Get("/v1/locks", "listLocks", ListingHandler.ListLocksAsync, "Lists the locks that are held, shorter names first.")
            .With(Prefix, Limit, Cursor).Returns<PageAnswer<LockStateAnswer>>();
        api.Get("/v1/locks/{**name}", "showLock", HeldLockHandler.ShowAsync, "Shows who holds a lock.")
            .With(LockName, Flag("queue", "Also lists each holder and waiter."), BucketHeader).Returns<LockStateAnswer>().Fails(NotFound);
        api.Post("/v1/locks/{**name}", "takeLock", LockHandler.TakeAsync, "Takes a lock, or waits for it.")
            .With([LockName, .. Idempotency, BucketHeader]).Body(typeof(AcquireLockBody), isRequired: false).Fails(LockHeld, LockLost)
            .Returns<HeldLockAnswer>(201, "The caller holds the lock.").Returns<HeldLockAnswer>(202, "With `queue`: the caller is in the wait queue.");
        api.Delete("/v1/locks/{**name}", "releaseLock", HeldLockHandler.ReleaseAsync, "Releases a lock, or takes it away from its holder.")
            .With([LockName, HeldLocks, .. Idempotency, BucketHeader, Flag("force", "In place of `lock`: evicts the oldest holder.")])
            .With(Number("fence", "With `force`: only if this is the fencing token of that holder.", 1)).Returns(204, "Released.").Fails(NotFound);
        api.Post("/v1/locks/{**name}/keep-alive", "keepLockAlive", HeldLockHandler.KeepAliveAsync, "Renews a lock, or an entry in its wait queue.")
            .With(LockName, HeldLocks with { Description = "The token of the lock.", IsRequired = true }, BucketHeader)
            .Returns<HeldLockAnswer>(200, "The caller holds the lock.").Returns<HeldLockAnswer>(202, "The caller is still waiting, and must ask again.");
    }

    private static void MapLeases(RouteGroup api)
    {
        api.Get("/v1/leases", "listLeases", ListingHandler.ListLeasesAsync, "Lists the leases in the order of their ids.")
            .With(Limit, Cursor).Returns<PageAnswer<LeaseAnswer>>();
        api.Post("/v1/leases", "grantLease", LeaseHandler.GrantAsync, "Creates a lease: a time to live that records of all buckets share.")
            .With([.. Idempotency, BucketHeader]).Body(typeof(GrantLeaseBody)).Returns<LeaseAnswer>(201, "Created.").Fails(LeaseLimit, PreconditionFailed);
        api.Get("/v1/leases/{**id}", "showLease", LeaseHandler.ShowAsync, "Lists the records of a lease, without renewing it.")
            .With(LeasePath, BucketHeader).Returns<LeaseStateAnswer>().Fails(NotFound);
        api.Delete("/v1/leases/{**id}", "revokeLease", LeaseHandler.RevokeAsync, "Ends a lease and deletes its records.")
            .With([LeasePath, .. Idempotency, BucketHeader]).Returns(204, "The lease has ended.").Fails(NotFound);
        api.Post("/v1/leases/{**id}/keep-alive", "keepLeaseAlive", LeaseHandler.KeepAliveAsync, "Renews a lease.")
            .With(LeasePath, BucketHeader).Returns<KeptLeaseAnswer>();
        api.Post("/v1/leases/keep-alive", "keepLeasesAlive", LeasesHandler.KeepAliveAsync, "Renews many leases; much cheaper than one request for each.")
            .Body(typeof(KeepAlivesBody)).Returns<KeptLeasesAnswer>();
    }

    private static void MapKeyspaces(RouteGroup api)
    {
        var each = api with { IsPerKeyspace = true };
        api.Get("/v1/keyspaces", "listKeyspaces", KeyspaceHandler.ListAsync, "Lists all keyspaces, `default` first.").Returns<KeyspacesAnswer>();
        api.Get("/v1/keyspaces/{name?}", "getKeyspace", KeyspaceHandler.ReadAsync, "Shows a keyspace.")
            .With(KeyspaceName, Flag("usage", "Also counts its records and bytes, which wakes its buckets."), ETag).Returns<KeyspaceAnswer>()
            .Fails(KeyspaceNotFound);
        api.Put("/v1/keyspaces/{name?}", "putKeyspace", KeyspaceHandler.PutAsync, "Creates or changes a keyspace.")
            .With([KeyspaceName, .. Preconditions, ETag]).Body(typeof(KeyspaceBody), isRequired: false)
            .Returns<KeyspaceAnswer>(200, "It already existed.").Returns<KeyspaceAnswer>(201, "Created.")
            .Fails(KeyspaceDiffers, KeyspaceDeleting, OutcomeUnknown);
        api.Delete("/v1/keyspaces/{name?}", "deleteKeyspace", KeyspaceHandler.DeleteAsync, "Permanently deletes a keyspace and everything in it.")
            .With(KeyspaceName, Flag("force", "Skips its buckets, which may be lost. A transaction with another keyspace may then be applied in part."))
            .With(Flag("destroy-locked-files", "Deletes it even if it has S3 buckets with object lock. This needs the right `admin`."))
            .Returns(204, "Deleted.").Fails(KeyspaceNotFound, PreconditionFailed, OutcomeUnknown);
        each.Get("/v1/split", "getSplit", SplitHandler.ReadAsync, "Shows the progress of a keyspace's split, and when it splits by itself.")
            .Returns<SplitAnswer>();
        each.Post("/v1/split", "splitKeyspace", SplitHandler.OrderAsync, "Starts to split the buckets of a keyspace.")
            .WithDescription("The split continues in the background. Safe to repeat.")
            .With(Number("buckets", "Required: the new number of buckets, a power of two.", 1), Flag("dry-run", "Checks the split, but changes nothing."))
            .Returns<SplitAnswer>().Fails(DiskFull, OutcomeUnknown);
        each.Post("/v1/revisions/advance", "advanceRevisions", RevisionsHandler.AdvanceAsync, "Advances the revisions of a keyspace after a restore.")
            .WithDescription("Raises the revisions of up to 128 buckets to the Unix time in microseconds. Safe to repeat.")
            .With(Number("to", "For a keyspace with one bucket: raises its revision to this one, and marks all earlier ones as compacted.", 0))
            .With(Number("cursor", "`next` of the previous response.", 0)).Returns<RevisionsAnswer>().Fails(CrossBucket);
        each.Get("/v1/front-records", "listFrontRecords", FrontRecordHandler.ListAsync, "Exports the records that the Consul front keeps for itself.")
            .With(new("start", "`next` of the previous response."), new("consistency", "`linearizable` (default) or `uncommitted`."))
            .Returns<FrontRecordsAnswer>();
        each.Post("/v1/front-records", "putFrontRecord", FrontRecordHandler.PutAsync, "Imports one such record.")
            .Body(typeof(FrontRecordBody)).Returns(204, "Written.").Fails(PreconditionFailed, OutcomeUnknown);
    }

    private static void MapAdministration(RouteGroup api)
    {
        api.Get("/v1/endpoints", "getEndpoints", EndpointsHandler.ReadAsync, "Lists the client addresses that the datacenters have announced.")
            .Returns<EndpointsAnswer>();
        api.Post("/v1/version/finalize", "finalizeVersion", VersionHandler.FinalizeAsync, "Ends an upgrade.")
            .WithDescription("Raises the data to the newest feature level, which the previous release cannot open. Safe to repeat.").Returns<VersionAnswer>();
        api.Post("/v1/datacenters/{**name}/{change}", "changeDatacenter", TopologyHandler.ChangeAsync, "Adds, drains, resumes or removes a datacenter.")
            .With(new ApiParameter("name", "The name of the datacenter.", ApiLocation.Path))
            .With(new ApiParameter(
                "change",
                "`drain` moves its buckets away, and `resume` undoes that. `remove` needs a drained datacenter. `set` changes its weight or region.",
                ApiLocation.Path,
                "'type':'string','enum':['add','drain','resume','remove','set']"))
            .With(Flag("dry-run", "Only reports what would move."), new("address", "With `add`: the address of its peer port, as `host:port`."))
            .With(new ApiParameter("instead-of", "With `add`: the datacenter to drain in the same step, so that buckets are copied only once."))
            .With(new ApiParameter("weight", "Its relative share of the buckets.", Schema: "'type':'integer','minimum':1,'maximum':10000,'default':1"))
            .With(new ApiParameter("region", "Its region; empty for none. The replicas of a bucket go to different regions first."))
            .With(new ApiParameter("Location", "With status 202: the path that shows the progress.", ApiLocation.ResponseHeader))
            .Returns<TopologyAnswer>(200, "With `dry-run`: what would move.").Returns<TopologyAnswer>(202, "Accepted. The buckets move afterwards.")
            .Fails(NotFound, Unsafe, OutcomeUnknown);
    }

    private static void MapBuckets(RouteGroup api)
    {
        var number = new ApiParameter(
            "number", "The number of the bucket in its keyspace, or `bucket` of a write.", ApiLocation.Path, "'type':'integer','format':'int64','minimum':0");
        api.Get("/v1/buckets/{number}", "getBucket", BucketHandler.ReadAsync, "Wakes a bucket, and shows its replica in this datacenter.")
            .With(number).Returns<BucketAnswer>().Fails(NotFound);
        api.Post("/v1/buckets/{number}/snapshot", "snapshotBucket", BucketHandler.SnapshotAsync, "Takes a snapshot of this datacenter's replica of a bucket.")
            .With(number).Returns<BucketAnswer>().Fails(NotFound, OutcomeUnknown);
        api.Post("/v1/buckets/{number}/transfer", "transferBucket", BucketHandler.TransferAsync, "Makes another datacenter the leader of a bucket.")
            .WithDescription("Responds when that datacenter leads. A healthy primary datacenter takes the leadership back after about a second.")
            .With(number, new ApiParameter("to", "The new leader.") { IsRequired = true }).Returns<BucketAnswer>().Fails(NotFound, OutcomeUnknown);
    }

    private static void MapEncryption(RouteGroup api)
    {
        api.Get("/v1/encryption", "getEncryption", EncryptionHandler.ReadAsync, "Shows this datacenter's encryption at rest, and the bytes of each data key.")
            .Returns<EncryptionAnswer>();
        api.Post("/v1/encryption/rotate", "rotateDataKey", EncryptionHandler.RotateAsync, "Adds a data key in this datacenter.")
            .WithDescription("The datacenter first reads its master keys again. Afterwards it rewrites its older data, and drops the older data keys.")
            .Returns<EncryptionAnswer>().Fails(PreconditionFailed);
    }

    private static void MapConsole(RouteGroup api)
    {
        api.Get("/console", "openConsole", ConsoleHandler.RedirectAsync, "Leads to the web console.").Returns(302, "The console is at `console/`.");
        api.Get("/console/{**file}", "getConsoleFile", ConsoleHandler.SendAsync, "Returns a static file of the web console.")
            .With(new ApiParameter("file", "The path of the file; empty for the page.", ApiLocation.Path))
            .Returns(200, "OK.", Texts.DefaultContentType).Returns(304, "The caller already has this file.").Fails(NotFound, Unavailable);
    }

    // These routes answer even when the store is overloaded, and wake no bucket.
    private static void MapMonitoring(RouteGroup api, MetricsHandler metrics, OpenApiHandler openApi, CancellationToken stopping)
    {
        var each = api with { IsPerKeyspace = true };
        var (open, optional) = (api with { Entry = RouteEntry.Open }, api with { Entry = RouteEntry.Optional });
        var monitor = api with { Entry = RouteEntry.Monitor };
        each.Get("/v1/status", "getStatus", StatusHandler.HandleAsync, "Shows this datacenter's view of the store.").Returns<StatusAnswer>().Fails(BadRequest);
        api.Get("/v1/silos", "listSilos", SilosHandler.HandleAsync, "Shows the health, the links and the traffic of every silo that responds.")
            .Returns<SilosAnswer>().Fails(BadRequest, Unavailable);
        api.Get("/v1/version", "getVersion", VersionHandler.ReadAsync, "Shows the release of each datacenter, and whether a downgrade is possible.")
            .Returns<VersionAnswer>().Fails(BadRequest, Unavailable);
        api.Get("/v1/topology", "getTopology", TopologyHandler.ReadAsync, "Shows the datacenters and the progress of bucket moves.")
            .Returns<TopologyAnswer>().Fails(BadRequest, Unavailable);
        api.Get("/v1/operations/{**id}", "getOperation", TopologyHandler.ReadOperationAsync, "Shows the progress of a change of the datacenters.")
            .With(new ApiParameter("id", "The id in the `Location` header of the change.", ApiLocation.Path))
            .Returns<TopologyAnswer>().Fails(BadRequest, NotFound, Unavailable);
        open.Get("/health/live", "getLive", HealthHandler.LiveAsync, "Checks that the process answers.").Returns<LiveAnswer>();
        optional.Get("/health/ready", "getReady", new HealthHandler(stopping).ReadyAsync, "Checks whether this datacenter should get requests.")
            .Returns<ReadyAnswer>().Fails(Unavailable);
        api.Get("/health/ok-to-stop", "getOkToStop", StopHandler.HandleAsync, "Checks whether this silo can be stopped or replaced now.")
            .Returns<OkToStopAnswer>(200, "For each bucket, the other datacenters form a majority that has all committed writes.").Fails(Unavailable);
        monitor.Get("/metrics", "getMetrics", metrics.HandleAsync, "Returns metrics in the Prometheus text format.")
            .Returns(200, "OK.", "text/plain");
        open.Get("/openapi/v1.json", "getOpenApi", openApi.HandleAsync, "Returns this document.").Returns(200, "OK.", Texts.Json);
        open.Get("/", "getRoot", RootHandler.HandleAsync, "Names the service and links to the rest of the API.").Returns<RootAnswer>();
    }
}
