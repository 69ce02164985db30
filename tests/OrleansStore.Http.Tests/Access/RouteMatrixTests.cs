using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests.Access;

/// <summary>Calls every route, with every method, as every kind of caller. A route without an entry in the table fails.</summary>
[Trait("Category", "Slow")]
public sealed class RouteMatrixTests(AccessFixture store) : IClassFixture<AccessFixture>
{
    // This id names no user, so the lease is open to all who may grant one.
    private const string Lease = "00000000000000000000000000000001";

    private const string Index = """{"members":[{"path":["a"],"kind":"text"}]}""";

    private const Who Readers = Who.Reader | Who.Owner | Who.Admin;
    private const Who Writers = Who.Owner | Who.Admin;
    private const Who AnyWriter = Who.OtherWriter | Writers;
    private const Who Monitors = Who.Monitor | Who.Admin;
    private const Who Users = Readers | AnyWriter | Monitors;
    private const Who Everyone = Users | Who.Anonymous | Who.WrongToken;

    // The callers that each operation serves, and a valid request if the template alone is not one.
    // {token} is the token of a held lock, and {upload} the id of an open upload.
    private static readonly Dictionary<string, Expectation> Expectations = new()
    {
        ["getKey"] = new(Readers, "/v1/kv/app/a"),
        ["putKey"] = new(Writers, "/v1/kv/app/a", "1"),
        ["incrementKey"] = new(Writers, "/v1/kv/app/n?increment=1"),
        ["deleteKey"] = new(Writers, "/v1/kv/app/b"),

        // A batch reports a missing right in the result of each key, which BatchRouteTests checks.
        ["putMany"] = new(Users, Body: """{"puts":[{"key":"app/p","text":"1"}]}"""),
        ["getMany"] = new(Users, Body: """{"keys":["app/a"]}"""),
        ["multiplex"] = new(Users) { IsBadRequest = true },
        ["scan"] = new(Readers, "/v1/kv?prefix=app/"),
        ["count"] = new(Readers, "/v1/count?prefix=app/"),
        ["deleteKeys"] = new(Writers, "/v1/kv?prefix=app/c"),
        ["watch"] = new(Readers, "/v1/watch?prefix=app/&wait=1ms"),
        ["transact"] = new(Writers, Body: """{"then":[{"delete":{"key":"app/d"}}]}"""),
        ["getOutcome"] = new(Writers, Body: """{"key":"app/a","requestId":"k:1"}"""),
        ["listQueues"] = new(Users),
        ["getQueue"] = new(Readers, "/v1/queues/app"),
        ["listJobs"] = new(Readers, "/v1/queues/app/jobs"),
        ["listSchedules"] = new(Readers, "/v1/queues/app/schedules"),
        ["enqueueJob"] = new(Writers, "/v1/queues/app/jobs", """{"value":1}"""),
        ["claimJobs"] = new(Writers, "/v1/queues/app/claim"),
        ["renewJob"] = new(Writers, "/v1/queues/app/renew", """{"key":"app/@queue/running/a"}"""),
        ["completeJob"] = new(Writers, "/v1/queues/app/complete", """{"key":"app/@queue/running/a"}"""),
        ["releaseJob"] = new(Writers, "/v1/queues/app/release", """{"key":"app/@queue/running/a"}"""),
        ["failJob"] = new(Writers, "/v1/queues/app/fail", """{"key":"app/@queue/running/a","error":"e"}"""),
        ["cancelJobs"] = new(Writers, "/v1/queues/app/cancel", """{"state":"dead"}"""),
        ["retryJobs"] = new(Writers, "/v1/queues/app/retry", """{"state":"dead"}"""),
        ["rescheduleJobs"] = new(Writers, "/v1/queues/app/reschedule", """{"state":"dead","delay":"1h"}"""),
        ["putSchedule"] = new(Writers, "/v1/queues/app/schedules/a", """{"value":1,"every":"1d"}"""),
        ["deleteSchedule"] = new(Writers, "/v1/queues/app/schedules/b"),
        ["listCollections"] = new(Readers, "/v1/collections?prefix=app/"),
        ["getCollection"] = new(Readers, "/v1/collections/app"),
        ["putCollection"] = new(Writers, "/v1/collections/app%2Fc"),
        ["queryIndex"] = new(Readers, "/v1/collections/app/query", """{"index":"i"}"""),
        ["getIndex"] = new(Readers, "/v1/collections/app/indexes/i"),
        ["putIndex"] = new(Writers, "/v1/collections/app%2Fi/indexes/i", Index),
        ["dropIndex"] = new(Writers, "/v1/collections/app/indexes/dropped"),
        ["rebuildIndex"] = new(Writers, "/v1/collections/app/indexes/i/rebuild"),
        ["verifyIndex"] = new(Readers, "/v1/collections/app/indexes/i/verify"),
        ["getDocument"] = new(Readers, "/v1/collections/app/documents/1"),
        ["putDocument"] = new(Writers, "/v1/collections/app/documents/2", "{}"),
        ["patchDocument"] = new(Writers, "/v1/collections/app/documents/2", "{}"),
        ["deleteDocument"] = new(Writers, "/v1/collections/app/documents/3"),
        ["listDocuments"] = new(Readers, "/v1/collections/app/documents"),
        ["putDocuments"] = new(Users, "/v1/collections/app/documents", """{"put":[{"id":"4","document":{}}]}"""),
        ["getFile"] = new(Readers, "/v1/files/app/a"),
        ["getFileInfo"] = new(Readers, "/v1/file-info/app/a"),
        ["listFileBlocks"] = new(Readers, "/v1/file-blocks/app/a"),
        ["putFile"] = new(Writers, "/v1/files/app/a", "1"),
        ["changeFile"] = new(Writers, "/v1/files/app/b?append=true", "1"),
        ["deleteFile"] = new(Writers, "/v1/files/app/c"),
        ["listFiles"] = new(Readers, "/v1/files?prefix=app/"),
        ["deleteFiles"] = new(Writers, "/v1/files?prefix=app/d"),
        ["getVersioning"] = new(Readers, "/v1/file-versioning/app"),
        ["putVersioning"] = new(Writers, "/v1/file-versioning/app", """{"state":"enabled"}"""),
        ["protectVersion"] = new(Writers, "/v1/file-versions/app/a", """{"legalHold":true}"""),
        ["deleteVersion"] = new(Who.Admin, "/v1/file-versions/app/a?version=1&bypass-governance=true"),
        ["listUploads"] = new(Writers, "/v1/uploads?prefix=app/"),
        ["beginUpload"] = new(Writers, Body: """{"path":"app/e"}"""),
        ["showUpload"] = new(Writers, "/v1/uploads/{upload}"),
        ["abortUpload"] = new(Writers, "/v1/uploads/{upload}"),
        ["putPart"] = new(Writers, "/v1/uploads/{upload}/parts/1", "1"),
        ["commitUpload"] = new(Writers, "/v1/uploads/{upload}/commit"),
        ["listLocks"] = new(Writers, "/v1/locks?prefix=app/"),
        ["showLock"] = new(Writers, "/v1/locks/app/l"),
        ["takeLock"] = new(Writers, "/v1/locks/app/m"),
        ["releaseLock"] = new(Writers, "/v1/locks/app/l?lock={token}"),
        ["keepLockAlive"] = new(Writers, "/v1/locks/app/l/keep-alive?lock={token}"),
        ["listLeases"] = new(AnyWriter),
        ["grantLease"] = new(AnyWriter, Body: """{"ttl":"30s"}"""),
        ["showLease"] = new(AnyWriter, $"/v1/leases/{Lease}"),
        ["revokeLease"] = new(AnyWriter, $"/v1/leases/{Lease}"),
        ["keepLeaseAlive"] = new(AnyWriter, $"/v1/leases/{Lease}/keep-alive"),
        ["keepLeasesAlive"] = new(AnyWriter, Body: $$"""{"leases":["{{Lease}}"]}"""),
        ["listServices"] = new(Users),
        ["getService"] = new(Readers, "/v1/services/app"),
        ["registerInstance"] = new(Writers, "/v1/services/app/1", """{"port":80,"ttl":"1h"}"""),
        ["deregisterInstance"] = new(Writers, "/v1/services/app/2"),
        ["sendHeartbeat"] = new(Writers, "/v1/services/app/1/heartbeat"),
        ["setMaintenance"] = new(Writers, "/v1/services/app/1/maintenance", """{"enable":false}"""),
        ["listKeyspaces"] = new(Monitors),
        ["getKeyspace"] = new(Monitors, "/v1/keyspaces/default"),
        ["putKeyspace"] = new(Who.Admin, "/v1/keyspaces/matrix", """{"buckets":1}"""),
        ["getSplit"] = new(Monitors),
        ["splitKeyspace"] = new(Who.Admin, "/v1/split?buckets=1024&dry-run=true"),
        ["deleteKeyspace"] = new(Who.Admin, "/v1/keyspaces/none"),
        ["advanceRevisions"] = new(Who.Admin),
        ["openExport"] = new(Readers, "/v1/exports?prefix=app/"),
        ["summarizeExport"] = new(Readers, "/v1/exports/none?prefix=app/"),
        ["readExport"] = new(Readers, "/v1/exports/none/records?prefix=app/&bucket=0"),
        ["closeExport"] = new(Readers, "/v1/exports/none?prefix=app/"),
        ["listFrontRecords"] = new(Who.Admin),
        ["putFrontRecord"] = new(Who.Admin, Body: """{"key":"matrix","value":""}"""),
        ["getEndpoints"] = new(Users),
        ["finalizeVersion"] = new(Who.Admin),
        ["changeDatacenter"] = new(Who.Admin, "/v1/datacenters/secured/set?weight=2&dry-run=true"),
        ["getBucket"] = new(Monitors, "/v1/buckets/0"),
        ["snapshotBucket"] = new(Who.Admin, "/v1/buckets/0/snapshot"),
        ["transferBucket"] = new(Who.Admin, "/v1/buckets/0/transfer?to=secured"),
        ["getEncryption"] = new(Monitors),
        ["rotateDataKey"] = new(Who.Admin),
        ["listDisks"] = new(Monitors),
        ["drainDisk"] = new(Who.Admin, "/v1/disks/0000000000000001/drain"),
        ["resumeDisk"] = new(Who.Admin, "/v1/disks/0000000000000001/resume"),
        ["loseDisk"] = new(Who.Admin, "/v1/disks/0000000000000001/lost"),
        ["scrubDisk"] = new(Who.Admin, "/v1/disks/0000000000000001/scrub"),
        ["checkFiles"] = new(Who.Admin),
        ["listBackups"] = new(Who.Admin),
        ["getBackupStatus"] = new(Monitors),
        ["findBackup"] = new(Who.Admin, "/v1/backups/find?at=2026-12-27T05:46:00Z") { IsBadRequest = true },
        ["createBackup"] = new(Who.Admin) { IsBadRequest = true },
        ["pruneBackups"] = new(Who.Admin) { IsBadRequest = true },
        ["getBackup"] = new(Who.Admin, "/v1/backups/20261227T054600Z-3f9a1c2e-17") { IsBadRequest = true },
        ["deleteBackup"] = new(Who.Admin, "/v1/backups/20261227T054600Z-3f9a1c2e-17") { IsBadRequest = true },
        ["verifyBackup"] = new(Who.Admin, "/v1/backups/20261227T054600Z-3f9a1c2e-17/verify") { IsBadRequest = true },
        ["readBackup"] = new(Who.Admin, "/v1/backups/20261227T054600Z-3f9a1c2e-17/records") { IsBadRequest = true },
        ["putBackupSchedule"] = new(Who.Admin, "/v1/backup-schedules/main", """{"every":"1h","keep":"7d"}""") { IsBadRequest = true },
        ["deleteBackupSchedule"] = new(Who.Admin, "/v1/backup-schedules/main") { IsBadRequest = true },
        ["listBackupOperations"] = new(Who.Admin),
        ["getBackupOperation"] = new(Who.Admin, "/v1/backup-operations/none"),
        ["cancelBackupOperation"] = new(Who.Admin, "/v1/backup-operations/none"),
        ["listUsers"] = new(Who.Admin),
        ["getUser"] = new(Who.Admin, "/v1/access/users/none"),
        ["putUser"] = new(Who.Admin, "/v1/access/users/matrix"),
        ["deleteUser"] = new(Who.Admin, "/v1/access/users/none"),
        ["grantRoles"] = new(Who.Admin, "/v1/access/users/none/grant", """{"roles":["admin"]}"""),
        ["revokeRoles"] = new(Who.Admin, "/v1/access/users/none/revoke", """{"roles":["admin"]}"""),
        ["listRoles"] = new(Who.Admin),
        ["getRole"] = new(Who.Admin, "/v1/access/roles/none"),
        ["putRole"] = new(Who.Admin, "/v1/access/roles/matrix"),
        ["deleteRole"] = new(Who.Admin, "/v1/access/roles/none"),
        ["grantRights"] = new(Who.Admin, "/v1/access/roles/granted/grant", """{"rights":["admin"]}"""),
        ["revokeRights"] = new(Who.Admin, "/v1/access/roles/none/revoke", """{"rights":["admin"]}"""),
        ["listCredentials"] = new(Who.Admin),
        ["createCredential"] = new(Who.Admin, Body: """{"user":"none"}"""),
        ["getCredential"] = new(Who.Admin, "/v1/access/credentials/0000000000000001"),
        ["deleteCredential"] = new(Who.Admin, "/v1/access/credentials/0000000000000001"),
        ["getAccessMode"] = new(Who.Admin),
        ["setAccessMode"] = new(Who.Admin, Body: """{"mode":"on"}"""),
        ["getAccessStatus"] = new(Who.Admin),
        ["resetAccessStatus"] = new(Who.Admin),
        ["getCaller"] = new(Users | Who.Anonymous),
        ["login"] = new(Users),
        ["logout"] = new(Users) { IsBadRequest = true },
        ["restoreBackup"] = new(Who.Admin, Body: """{"backup":"20261227T054600Z-3f9a1c2e-17"}""") { IsBadRequest = true },
        ["abortRestores"] = new(Who.Admin),
        ["rescueSurvivors"] = new(Who.Admin) { IsBadRequest = true },
        ["getStatus"] = new(Monitors),
        ["getSiloTopology"] = new(Monitors),
        ["getStopAdvice"] = new(Monitors, "/v1/silos/secured/stop-advice"),
        ["drainSilo"] = new(Who.Admin, "/v1/silos/unknown/drain"),
        ["resumeSilo"] = new(Who.Admin, "/v1/silos/unknown/resume"),
        ["loseSilo"] = new(Who.Admin, "/v1/silos/unknown/lost"),
        ["removeSilo"] = new(Who.Admin, "/v1/silos/unknown/remove"),
        ["listSilos"] = new(Monitors),
        ["getVersion"] = new(Monitors),
        ["getTopology"] = new(Monitors),
        ["getOperation"] = new(Monitors, "/v1/operations/1"),
        ["getOkToStop"] = new(Monitors),
        ["getMetrics"] = new(Monitors),
        ["getLive"] = new(Everyone),
        ["getReady"] = new(Everyone),
        ["getOpenApi"] = new(Everyone),
        ["getRoot"] = new(Everyone),
        ["openConsole"] = new(Everyone),
        ["getConsoleFile"] = new(Everyone, "/console/"),
    };

    [Flags]
    private enum Who
    {
        Anonymous = 1,
        WrongToken = 2,
        Reader = 4,
        OtherWriter = 8,
        Owner = 16,
        Monitor = 32,
        Admin = 64,
    }

    [Fact]
    public async Task EveryRoute_ServesExactlyItsCallers()
    {
        var token = (await store.AdministerAsync("POST", "/v1/locks/app/l")).Member("lock")!;
        (Who Who, (string, string)[] Headers)[] callers =
        [
            (Who.Anonymous, []),
            (Who.WrongToken, [AccessFixture.Bearer(AccessTokens.Create())]),
            (Who.Reader, await UserAsync(
                """{"rules":[{"prefix":"app/","rights":["read"]},{"keyspace":"consul","prefix":"_services/app/","rights":["read"]}]}""")),
            (Who.OtherWriter, await UserAsync(
                """{"rules":[{"prefix":"other/","rights":["write","lock"]},{"keyspace":"consul","prefix":"other/","rights":["write"]}]}""")),
            (Who.Owner, await UserAsync(
                """{"rules":[{"prefix":"app/","rights":["write","lock"]},{"keyspace":"consul","prefix":"_services/app/","rights":["write"]}]}""")),
            (Who.Monitor, await UserAsync("""{"rights":["monitor"]}""")),
            (Who.Admin, await UserAsync("""{"rights":["admin"]}""")),
        ];
        await store.AdministerAsync("PUT", "/v1/collections/app/indexes/i", Index);
        await store.AdministerAsync("PUT", "/v1/collections/app/indexes/dropped", Index);

        // Readers come before writers here, because they may repeat a change of a collection that was already made.
        List<string?> failures = [];
        foreach (var (who, headers) in callers)
        {
            await store.AdministerAsync("PUT", "/v1/services/app/1", """{"port":80,"ttl":"1h"}""");
            await store.AdministerAsync("PUT", "/v1/services/app/2", """{"port":80}""");
            var upload = (await store.AdministerAsync("POST", "/v1/uploads", """{"path":"app/u"}""")).Member("upload")!;

            // Concurrent refusals share one refresh of the table.
            failures.AddRange(await Task.WhenAll(ListCalls().Select(async call =>
            {
                var path = call.Path.Replace("{token}", token, StringComparison.Ordinal).Replace("{upload}", upload, StringComparison.Ordinal);
                var reply = await store.Host.SendAsync(call.Method, path, call.Expected.Body, headers);
                var isRight = !call.Expected.Served.HasFlag(who) ? reply.Status == (who is Who.Anonymous or Who.WrongToken ? 401 : 403)
                    : call.Expected.IsBadRequest ? reply.Status == 400
                    : reply.Status is not (400 or 401 or 403 or 405 or 429 or 500) && !reply.Text.Contains("error:access-stale", StringComparison.Ordinal);
                return isRight ? null : $"{who}: {call.Method} {call.Path} got {reply.Status} {reply.Text}";
            })));
        }

        Assert.True(failures.TrueForAll(static failure => failure is null), string.Join('\n', failures.OfType<string>()));
        Assert.Empty(store.Host.Complaints);

        async Task<(string, string)[]> UserAsync(string role) => [(await store.CreateUserAsync(role)).Header];
    }

    [Fact]
    public async Task EveryProtectedRoute_Answers401_BeforeItParsesAnything()
    {
        var calls = ListCalls().Where(static call => !call.Expected.Served.HasFlag(Who.WrongToken))
            .Select(static call => (call.Method, Path: call.Path.Split('?')[0].Replace("/default/", "/none/", StringComparison.Ordinal) + "?unknown"))
            .Concat([("GET", "/v1/none"), ("TRACE", "/v1/status"), ("GET", "/v1/kv/")]);
        foreach (var (method, path) in calls)
        {
            var reply = await store.Host.SendAsync(
                method, path, method is "PUT" or "POST" ? "{" : null, AccessFixture.Bearer("wrong"), ("OrleansStore-Timeout", "x"), ("If-Match", "x"));

            Assert.Equal((method, path, 401), (method, path, reply.Status));
        }
    }

    private static List<(string Method, string Path, Expectation Expected)> ListCalls()
    {
        using var facade = new StoreFacade(new FacadeContext(new MemoryStore(), new(), TimeProvider.System, NullLogger.Instance), CancellationToken.None);
        var operations = facade.Router.Endpoints.Endpoints.Where(static endpoint => endpoint.Metadata.GetMetadata<HttpMethodMetadata>() is not null)
            .ToDictionary(static endpoint => endpoint.Metadata.GetRequiredMetadata<IEndpointNameMetadata>().EndpointName, static endpoint => endpoint.Metadata);
        Assert.Empty(operations.Keys.Except(Expectations.Keys));
        Assert.Empty(Expectations.Keys.Except(operations.Keys));
        return
        [
            .. from operation in operations
               from method in operation.Value.GetRequiredMetadata<HttpMethodMetadata>().HttpMethods
               let route = operation.Value.GetRequiredMetadata<Route>()
               let expected = Expectations[operation.Key]
               let sample = expected.Path ?? route.Template
               from path in route.IsPerKeyspace ? [sample, $"/v1/keyspaces/default{sample[3..]}"] : new[] { sample }
               select (method, path, expected),
        ];
    }

    private sealed record Expectation(Who Served, string? Path = null, string? Body = null)
    {
        /// <summary>Whether an authorized caller gets 400.</summary>
        public bool IsBadRequest { get; init; }
    }
}
