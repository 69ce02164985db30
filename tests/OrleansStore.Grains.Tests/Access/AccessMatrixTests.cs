using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;
using OrleansStore.Client;
using OrleansStore.Client.Orleans.Calls;
using OrleansStore.Datacenters.Silos;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Files;
using OrleansStore.Grains.Backups;
using OrleansStore.Grains.Balancing;
using OrleansStore.Grains.Buckets;
using OrleansStore.Grains.Clustering;
using OrleansStore.Grains.Disks;
using OrleansStore.Grains.Keepers;
using OrleansStore.Grains.Silos;
using OrleansStore.Grains.Tests.Harness;

namespace OrleansStore.Grains.Tests.Access;

/// <summary>Makes every call of every grain and of <see cref="IStoreRouter"/> as each caller, from a cluster client and from inside the silo.</summary>
/// <remarks>All calls concern the key, lock or file <c>a/k</c>, or a lease of the user <c>owner</c>. A call without an expectation fails.</remarks>
[Collection(ProtectedClusterCollection.Name), Trait("Category", "Integration")]
public sealed class AccessMatrixTests(ProtectedCluster cluster)
{
    private const string None = "none";
    private const string Wrong = "wrong";
    private const string Served = "served";

    private static readonly string[] Readers = ["reader", "owner", "administrator"];
    private static readonly string[] Owners = ["owner", "administrator"];
    private static readonly string[] AnyWriters = ["neighbour", "owner", "administrator"];

    // The users who may make each call that passes the pipeline.
    private static readonly Dictionary<string, string[]> Allowed = new()
    {
        ["ReadAsync"] = Readers,
        ["ScanAsync"] = Readers,
        ["CountRecords"] = Readers,
        ["GetRecords"] = Readers,
        ["GetGrouping"] = [.. Readers, "neighbour"],
        ["PutGroup"] = Owners,
        ["ChangeCollection"] = Readers,
        ["CallQueue"] = Readers,
        ["ListCollections"] = Readers,
        ["QueryIndex"] = Readers,
        ["QueryDocuments"] = Readers,
        ["VerifyIndex"] = Readers,
        ["WatchAsync"] = Readers,
        ["WriteAsync"] = Owners,
        ["DeletePrefixAsync"] = Owners,
        ["GetOutcomeAsync"] = Owners,
        ["AcquireLock"] = Owners,
        ["KeepLock"] = Owners,
        ["GetLock"] = Owners,
        ["ReleaseLock"] = Owners,
        ["ListLocks"] = Owners,
        ["GrantLease"] = AnyWriters,
        ["ListLeases"] = AnyWriters,
        ["KeepLease"] = Owners,
        ["KeepLeasesAsync"] = Owners,
        ["GetLease"] = Owners,
        ["RevokeLease"] = Owners,
        ["ReadFile"] = Readers,
        ["ListFiles"] = Readers,
        ["OpenAsync"] = Readers,
        ["PutFile"] = Owners,
        ["AppendFile"] = Owners,
        ["MoveFile"] = Owners,
        ["CopyFile"] = Owners,
        ["UndeleteFile"] = Owners,
        ["DeleteFile"] = Owners,
        ["DeleteFiles"] = Owners,
        ["CommitFiles"] = Owners,
        ["GetVersioning"] = Readers,

        // These calls suspend versioning or bypass governance.
        ["SetVersioning"] = ["administrator"],
        ["ProtectVersion"] = ["administrator"],
        ["DeleteVersion"] = ["administrator"],
        ["BeginUpload"] = Owners,
        ["GetUpload"] = Owners,
        ["ListUploads"] = Owners,
        ["PutPart"] = Owners,
        ["CommitUpload"] = Owners,
        ["AbortUpload"] = Owners,
        ["BeginAsync"] = Owners,
    };

    // The calls of one caller run concurrently on one file and one upload, so an authorized call can have these results.
    private static readonly ErrorCode?[] FileResults =
        [null, ErrorCode.NotFound, ErrorCode.UploadNotFound, ErrorCode.Compacted, ErrorCode.PreconditionFailed, ErrorCode.FileChanged];

    private static readonly Type[] ForClients = [typeof(IRouterGrain), typeof(IWatchGrain), typeof(IUploadGrain), typeof(IDownloadGrain), typeof(IStoreRouter)];

    private static readonly Type[] OnlyForSilos =
    [
        typeof(IBucketGrain), typeof(IBucketReplicaGrain), typeof(ISiloPost), typeof(IDiskService), typeof(IKeeperGrain), typeof(IBackupGrain),
        typeof(IBalancerGrain), typeof(IBucketRequestGrain),
    ];

    // Peers are cluster clients too, so these calls pass. Nothing is opened or delivered for a caller that is no peer.
    private static readonly Dictionary<string, Func<object?, bool>> ForPeers = new()
    {
        ["OpenAsync"] = static result => result is false,
        ["OpenBlocksAsync"] = static result => result is false,
        ["SendAsync"] = static result => result is false,
        ["PostAsync"] = static result => result is null,
        ["AbortAsync"] = static result => result is null,
        ["GetRosterAsync"] = static result => result is byte[],
        ["HoldsLinksAsync"] = static result => result is bool,
        ["AdmitAsync"] = static result => result is (null, null, string, false),
        ["GetJoinRequestAsync"] = static result => result is null,
        ["IntroduceAsync"] = static result => result is SiloIntroduction,
        ["ReadMembershipAsync"] = static result => result is null,
    };

    // These members of the router send nothing.
    private static readonly string[] Local = ["get_KeyspaceName", nameof(IStoreRouter.InKeyspace), nameof(IStoreRouter.WithToken)];

    public static TheoryData<string, bool> Callers()
    {
        var data = new TheoryData<string, bool>();
        foreach (var caller in new[] { None, Wrong, "reader", "neighbour", "owner", "administrator" })
        {
            data.Add(caller, false);
            data.Add(caller, true);
        }

        return data;
    }

    [Theory, MemberData(nameof(Callers))]
    public async Task EveryCall_HasItsDeclaredResult(string caller, bool isInSilo)
    {
        var lease = await cluster.Store(isInSilo, cluster.Tokens["owner"]).MakeLeaseAsync(TimeSpan.FromMinutes(5));
        var upload = await cluster.Store(isInSilo, cluster.Tokens["owner"]).Files.BeginUploadAsync(GrainCall.Key.GetText());
        var token = caller == None ? null : caller == Wrong ? AccessTokens.Create() : cluster.Tokens[caller];
        var calls = GrainCall.GrainInterfaces.Append(typeof(IStoreRouter)).SelectMany(GrainCall.AllOf).Where(call => !Local.Contains(call.Operation)).ToList();
        cluster.Audit.Clear();

        // Some calls of peers time out after a second, so they must not queue behind the first calls of all other methods.
        calls = [.. calls.OrderBy(IsForPeers)];
        List<string> results = [];
        foreach (var batch in calls.GroupBy(IsForPeers))
        {
            results.AddRange(await Task.WhenAll(batch.Select(call => RunAsync(call, caller, token, isInSilo, lease, upload.Id))));
        }

        Assert.InRange(calls.Count, 80, int.MaxValue);
        var mismatches = calls.Zip(results).Where(each => each.Second != Expect(each.First, caller, isInSilo));
        Assert.Equal(string.Empty, string.Join('\n', mismatches.Select(each => $"{each.First}: {each.Second}, not {Expect(each.First, caller, isInSilo)}")));
    }

    private static bool IsForPeers(GrainCall call) => call.Interface == typeof(IPeerGatewayGrain) || call.Interface == typeof(ISiblingGrain);

    private static string Expect(GrainCall call, string caller, bool isInSilo)
    {
        if (OnlyForSilos.Contains(call.Interface))
        {
            return isInSilo ? Served : nameof(UnauthorizedAccessException);
        }

        if (call.ContinuesTransfer || (IsForPeers(call) && ForPeers.ContainsKey(call.Operation)))
        {
            return Served;
        }

        return !Allowed.TryGetValue(call.Operation, out var users) || !ForClients.Contains(call.Interface) ? "a declared expectation"
            : caller is None or Wrong ? nameof(ErrorCode.Unauthenticated)
            : users.Contains(caller) ? Served
            : nameof(ErrorCode.Forbidden);
    }

    private async Task<string> RunAsync(GrainCall call, string caller, string? token, bool isInSilo, LeaseId lease, string upload)
    {
        if (token is null)
        {
            // Naming a user must not replace the token.
            StoreCaller.Set("administrator", "Bearer");
        }

        var result = call.InvokeAsync(TargetOf(call, token, isInSilo), token, lease, upload);
        if (OnlyForSilos.Contains(call.Interface))
        {
            // The arguments mean nothing to the replica, so a call that gets through may fail in another way.
            var error = await Record.ExceptionAsync(() => result);
            var isRefused = error is UnauthorizedAccessException || (!isInSilo && await WasRefusedWithoutAnswerAsync(call, error));
            return isRefused ? nameof(UnauthorizedAccessException) : Served;
        }

        var answer = await result;
        if (call.ContinuesTransfer)
        {
            return answer is null || GrainCall.ErrorOf(answer) is ErrorCode.Unavailable or ErrorCode.OutcomeUnknown ? Served : $"{answer}";
        }

        // The calls run concurrently and share one upload, so the store may ask for a retry.
        for (var retries = 0; retries < 10 && !IsForPeers(call) && GrainCall.ErrorOf(answer) is ErrorCode.Throttled; retries++)
        {
            answer = await call.InvokeAsync(TargetOf(call, token, isInSilo), token, lease, upload);
        }

        return !IsForPeers(call) ? FileResults.Contains(GrainCall.ErrorOf(answer)) ? Served : $"{GrainCall.ErrorOf(answer)}"
            : ForPeers.GetValueOrDefault(call.Operation)?.Invoke(answer) == true ? Served
            : $"{answer}";
    }

    // A one-way call returns nothing, and some calls time out after a second on a busy machine. Then only the audit log shows the refusal.
    private async Task<bool> WasRefusedWithoutAnswerAsync(GrainCall call, Exception? error)
    {
        if (error is not TimeoutException && !call.Method.IsDefined(typeof(OneWayAttribute), inherit: false))
        {
            return false;
        }

        var name = $"{call.Interface.Name}.{call.Operation}";
        await Until.TrueAsync($"{name} is refused", () => cluster.Audit.Any(entry => entry.Detail?.Contains(name, StringComparison.Ordinal) == true));
        return true;
    }

    private object TargetOf(GrainCall call, string? token, bool isInSilo)
    {
        var grains = isInSilo ? cluster.Silo.GetRequiredService<IGrainFactory>() : cluster.Client;
        if (call.Interface == typeof(IStoreRouter))
        {
            var router = isInSilo ? cluster.Silo.GetRequiredService<IStoreRouter>() : new ClusterRouter(grains, TimeProvider.System);
            return token is null ? router : router.WithToken(token);
        }

        if (call.Interface == typeof(ISiloPost))
        {
            var service = cluster.Silo.GetRequiredService<SiloServiceClient>().Of(cluster.Silo.GetRequiredService<ISiloCluster>().Self);
            return isInSilo ? service : grains.GetGrain<ISiloPost>(service.GetGrainId());
        }

        if (call.Interface == typeof(IDiskService))
        {
            var service = cluster.Silo.GetRequiredService<DiskServiceClient>().Of(cluster.Silo.GetRequiredService<ISiloCluster>().Self);
            return isInSilo ? service : grains.GetGrain<IDiskService>(service.GetGrainId());
        }

        return call.GetGrain(grains);
    }
}
