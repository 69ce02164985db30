using System.Collections.Concurrent;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Http.Tests.Support;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;

namespace OrleansStore.Http.Tests;

/// <summary>Calls every endpoint with every method, and checks that it executes a request, which the pipeline would authorize.</summary>
[Trait("Category", "Integration")]
public sealed class PipelineCoverageTests
{
    private const string Lease = "00000000000000000000000000000001";
    private const string Receipt = """{"key":"q/@queue/running/a"}""";

    // These concern the process or the connection, and not the data, so they make no request.
    private static readonly string[] WithoutRequest =
        ["getRoot", "getOpenApi", "getLive", "getReady", "getMetrics", "openConsole", "getConsoleFile", "multiplex"];

    // These call the service registry, which makes the requests. It needs a real store, so RouteMatrixTests shows that they are authorized.
    private static readonly string[] ThroughRegistry =
        ["listServices", "getService", "registerInstance", "deregisterInstance", "sendHeartbeat", "setMaintenance"];

    // Valid requests for the operations for which the template alone is not one. {token} is the token of a held lock.
    private static readonly Dictionary<string, (string Path, string? Body)[]> Samples = new()
    {
        ["getKey"] = [("/v1/kv/a", null), ("/v1/kv/a?revision=1", null)],
        ["putKey"] = [("/v1/kv/a", "1")],
        ["incrementKey"] = [("/v1/kv/a?increment=1", null)],
        ["deleteKey"] = [("/v1/kv/a", null)],
        ["putMany"] = [("/v1/batch/put", """{"puts":[{"key":"a","text":"1"}]}""")],
        ["getMany"] = [("/v1/batch/get", """{"keys":["a"]}""")],
        ["deleteKeys"] = [("/v1/kv?prefix=a", null)],
        ["splitKeyspace"] = [("/v1/split?buckets=8", null)],
        ["transact"] = [("/v1/txn", """{"then":[{"delete":{"key":"a"}}]}"""), ("/v1/txn", """{"guards":[{"key":"z","exists":true}]}""")],
        ["getOutcome"] = [("/v1/outcomes", """{"key":"a","requestId":"k:1"}""")],
        ["queryIndex"] = [("/v1/collections/c/query", """{"index":"i"}""")],
        ["putIndex"] = [("/v1/collections/c/indexes/i", """{"members":[{"path":["a"],"kind":"text"}]}""")],
        ["putDocuments"] = [("/v1/collections/c/documents", """{"put":[{"id":"1","document":{}}]}""")],
        ["enqueueJob"] = [("/v1/queues/q/jobs", """{"value":1}""")],
        ["renewJob"] = [("/v1/queues/q/renew", Receipt)],
        ["completeJob"] = [("/v1/queues/q/complete", Receipt)],
        ["releaseJob"] = [("/v1/queues/q/release", Receipt)],
        ["failJob"] = [("/v1/queues/q/fail", """{"key":"q/@queue/running/a","error":"e"}""")],
        ["putSchedule"] = [("/v1/queues/q/schedules/s", """{"value":1,"every":"1h"}""")],
        ["changeFile"] = [("/v1/files/a?append=true", "1"), ("/v1/files/a?move-from=b", null), ("/v1/files/a?copy-from=b", null)],
        ["deleteFiles"] = [("/v1/files?prefix=a", null)],
        ["beginUpload"] = [("/v1/uploads", """{"path":"a"}""")],
        ["putVersioning"] = [("/v1/file-versioning/versioned", """{"state":"enabled"}""")],
        ["deleteVersion"] = [("/v1/file-versions/a?version=1", null)],
        ["putPart"] = [("/v1/uploads/u/parts/1", "1")],
        ["drainDisk"] = [("/v1/disks/0000000000000001/drain", null)],
        ["resumeDisk"] = [("/v1/disks/0000000000000001/resume", null)],
        ["loseDisk"] = [("/v1/disks/0000000000000001/lost", null)],
        ["scrubDisk"] = [("/v1/disks/0000000000000001/scrub", null)],
        ["getBackup"] = [("/v1/backups/20261227T054600Z-3f9a1c2e-17", null)],
        ["findBackup"] = [("/v1/backups/find?at=2026-12-27T05:46:00Z", null)],
        ["deleteBackup"] = [("/v1/backups/20261227T054600Z-3f9a1c2e-17", null)],
        ["verifyBackup"] = [("/v1/backups/20261227T054600Z-3f9a1c2e-17/verify", null)],
        ["readBackup"] = [("/v1/backups/20261227T054600Z-3f9a1c2e-17/records", null)],
        ["putBackupSchedule"] = [("/v1/backup-schedules/main", """{"every":"1h","keep":"7d"}""")],
        ["showLock"] = [("/v1/locks/l", null)],
        ["takeLock"] = [("/v1/locks/l", null), ("/v1/locks/other", null)],
        ["releaseLock"] = [("/v1/locks/l?lock={token}", null), ("/v1/locks/other?force=true", null)],
        ["keepLockAlive"] = [("/v1/locks/l/keep-alive?lock={token}", null)],
        ["grantLease"] = [("/v1/leases", """{"ttl":"30s"}""")],
        ["showLease"] = [($"/v1/leases/{Lease}", null)],
        ["revokeLease"] = [($"/v1/leases/{Lease}", null)],
        ["keepLeaseAlive"] = [($"/v1/leases/{Lease}/keep-alive", null)],
        ["keepLeasesAlive"] = [("/v1/leases/keep-alive", $$"""{"leases":["{{Lease}}"]}""")],
        ["restoreBackup"] = [("/v1/restores", """{"backup":"20261227T054600Z-3f9a1c2e-17"}"""), ("/v1/restores", """{"at":"2026-12-27T05:46:00Z"}""")],
        ["getKeyspace"] = [("/v1/keyspaces/default?usage=true", null)],
        ["putKeyspace"] = [("/v1/keyspaces/k", null)],
        ["deleteKeyspace"] = [("/v1/keyspaces/k", null), ("/v1/keyspaces/k?force=true", null)],
        ["putFrontRecord"] = [("/v1/front-records", """{"key":"a","value":""}""")],
        ["changeDatacenter"] = [("/v1/datacenters/dc4/add", null)],
        ["getBucket"] = [("/v1/buckets/0", null)],
        ["snapshotBucket"] = [("/v1/buckets/0/snapshot", null)],
        ["transferBucket"] = [("/v1/buckets/0/transfer?to=dc2", null)],
        ["grantRoles"] = [("/v1/access/users/u/grant", """{"roles":["r"]}""")],
        ["revokeRoles"] = [("/v1/access/users/u/revoke", """{"roles":["r"]}""")],
        ["grantRights"] = [("/v1/access/roles/r/grant", """{"rights":["monitor"]}""")],
        ["revokeRights"] = [("/v1/access/roles/r/revoke", """{"rights":["monitor"]}""")],
        ["setAccessMode"] = [("/v1/access/mode", """{"mode":"on"}""")],
        ["createCredential"] = [("/v1/access/credentials", """{"user":"u"}""")],
        ["getOperation"] = [("/v1/operations/4", null)],
    };

    [Fact]
    public async Task EveryEndpoint_UsesThePipeline()
    {
        var store = new RecordingStore();
        await using var host = await TestHost.StartAsync(store);
        var token = (await host.SendAsync("POST", "/v1/locks/l")).Member("lock")!;
        var calls = ListCalls();
        Assert.Empty(Samples.Keys.Concat(WithoutRequest).Concat(ThroughRegistry).Except(calls.Select(call => call.Name)));
        List<string> failures = [];
        foreach (var (name, method, path, body) in calls)
        {
            store.Requests.Clear();
            var reply = await host.SendAsync(method, path.Replace("{token}", token, StringComparison.Ordinal), body);
            if (store.Requests.IsEmpty != WithoutRequest.Concat(ThroughRegistry).Contains(name))
            {
                failures.Add($"{name}: {method} {path} made {store.Requests.Count} requests and got {reply.Status}. Does it need an entry in Samples?");
            }
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures));
    }

    private static List<(string Name, string Method, string Path, string? Body)> ListCalls()
    {
        using var facade = new StoreFacade(new FacadeContext(new MemoryStore(), new(), TimeProvider.System, NullLogger.Instance), CancellationToken.None);
        return
        [
            .. from endpoint in facade.Router.Endpoints.Endpoints
               from method in endpoint.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? []
               let name = endpoint.Metadata.GetRequiredMetadata<IEndpointNameMetadata>().EndpointName
               let route = endpoint.Metadata.GetRequiredMetadata<Route>()
               from sample in Samples.GetValueOrDefault(name, [(route.Template, null)])
               from path in route.IsPerKeyspace ? [sample.Path, $"/v1/keyspaces/default{sample.Path[3..]}"] : new[] { sample.Path }
               select (name, method, path, sample.Body),
        ];
    }

    private sealed class RecordingStore : MemoryStore
    {
        public ConcurrentQueue<object> Requests { get; } = [];

        public override RouteHint? FindRoute(BucketId bucket) => new(BucketCount: 1, DatacenterId.None, DatacenterId.None);

        public override ValueTask<TResult> ExecuteAsync<TResult>(StoreRequest<TResult> request, RequestContext context, CancellationToken cancellationToken)
        {
            Requests.Enqueue(request);
            return base.ExecuteAsync(request, context, cancellationToken);
        }

        public override IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, RequestContext context, CancellationToken cancellationToken)
        {
            Requests.Enqueue(request);
            return base.WatchAsync(request, context, cancellationToken);
        }
    }
}
