using Microsoft.Extensions.DependencyInjection;
using OrleansStore.Client;
using OrleansStore.Client.Orleans.Calls;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Service.Access.Audit;
using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Requests.Access;

namespace OrleansStore.Grains.Tests.Access;

/// <summary>Tokens as an application uses them, from a cluster client and from inside the silo.</summary>
[Collection(ProtectedClusterCollection.Name), Trait("Category", "Integration")]
public sealed class GrainTokenTests(ProtectedCluster cluster)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LongLife = TimeSpan.FromMinutes(5);

    [Theory, InlineData(false), InlineData(true)]
    public async Task User_WritesLocksAndLeases_WithinItsPrefix(bool isInSilo)
    {
        var store = cluster.Store(isInSilo, cluster.Tokens["owner"]);

        var lease = await store.MakeLeaseAsync(LongLife);
        await using (var held = await store.AcquireLockAsync("a/job"))
        {
            (await held.Store.PutTextAsync("a/leased", "1", options: new WriteOptions { Lease = lease })).ThrowIfNotApplied();
        }

        Assert.Equal("1", await store.GetTextAsync("a/leased"));
        Assert.True(Assert.Single(await store.KeepLeasesAsync([lease])));
        Assert.Equal(ErrorCode.Forbidden, await RefusalOfAsync(async () => await cluster.Store(isInSilo, cluster.Tokens["neighbour"]).RevokeLeaseAsync(lease)));
        Assert.True(await store.RevokeLeaseAsync(lease));
        var refusal = await Assert.ThrowsAsync<StoreException>(async () => await store.PutTextAsync("b/k", "1"));
        Assert.Equal((ErrorCode.Forbidden, false), (refusal.Code, refusal.IsTransient));
        Assert.Contains("write", refusal.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Keyspace_KeepsTheToken_AndIsHiddenFromOthers(bool isInSilo)
    {
        var (administrator, owner) = (cluster.Store(isInSilo, cluster.Tokens["administrator"]), cluster.Store(isInSilo, cluster.Tokens["owner"]));

        (await administrator.InKeyspace(ProtectedCluster.Keyspace).PutTextAsync("a/elsewhere", "1")).ThrowIfNotApplied();

        Assert.Null(await owner.GetTextAsync("a/elsewhere"));
        Assert.Equal(ErrorCode.Forbidden, await RefusalOfAsync(async () => await owner.InKeyspace(ProtectedCluster.Keyspace).GetTextAsync("a/elsewhere")));
        Assert.Equal(ErrorCode.Forbidden, await RefusalOfAsync(async () => await owner.InKeyspace("missing").GetTextAsync("a/k")));
        Assert.Equal(ErrorCode.Unauthenticated, await RefusalOfAsync(async () => await cluster.Store(isInSilo).InKeyspace("missing").GetTextAsync("a/k")));
        Assert.Equal(ErrorCode.KeyspaceNotFound, await RefusalOfAsync(async () => await administrator.InKeyspace("missing").GetTextAsync("a/k")));
    }

    [Fact]
    public async Task EmptyToken_IsInvalid_AndNotAnonymous()
    {
        var (router, key) = (new ClusterRouter(cluster.Client, TimeProvider.System), StoreKey.FromText("a/k"));

        var without = await router.ReadAsync(key, ReadConsistency.Linearizable, Patience);
        var empty = await router.WithToken(string.Empty).ReadAsync(key, ReadConsistency.Linearizable, Patience);

        Assert.StartsWith("The request has no credential.", without.Detail, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.Unauthenticated, empty.Refusal);
        Assert.NotEqual(without.Detail, empty.Detail);
    }

    [Fact]
    public async Task MissingToken_IsReported_BeforeAnInvalidRequest()
    {
        var router = new ClusterRouter(cluster.Client, TimeProvider.System);

        var answer = await router.ReadAsync(StoreKey.FromText("a/k"), new ReadTerms { After = "not a position" }, TimeSpan.FromDays(1));

        Assert.Equal(ErrorCode.Unauthenticated, answer.Refusal);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Revocation_EndsAWatch_AndRefusesTheNextCall(bool isInSilo)
    {
        var issued = await cluster.AddUserAsync($"revoked-{(isInSilo ? 1 : 0)}", StoreRights.None, AccessRule.Of("a/", KeyRights.Read));
        var store = cluster.Store(isInSilo, issued.Token);
        await using var events = store.WatchAsync(WatchRequest.ForKey("a/quiet")).GetAsyncEnumerator();
        await NextAsync(events, WatchEventKind.Open);

        await cluster.AsRootAsync(new DeleteCredentialRequest(issued.Credential.Id));

        Assert.Equal(ErrorCode.Unauthenticated, await RefusalOfAsync(() => NextAsync(events, WatchEventKind.Change)));
        Assert.Equal(ErrorCode.Unauthenticated, await RefusalOfAsync(async () => await store.GetTextAsync("a/k")));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task RotatedToken_IsFetchedOnce_AndAWatchResumesWithIt(bool isInSilo)
    {
        var user = $"rotated-{(isInSilo ? 1 : 0)}";
        var first = await cluster.AddUserAsync(user, StoreRights.None, AccessRule.Of(user, KeyRights.Write));
        var (current, fetches) = (first.Token!, 0);
        var store = cluster.Store(isInSilo, provider: _ =>
        {
            Interlocked.Increment(ref fetches);
            return new(current);
        });
        await using var events = store.WatchAsync(WatchRequest.ForKey(user)).GetAsyncEnumerator();
        await NextAsync(events, WatchEventKind.Open);

        current = (await cluster.AsRootAsync(new CreateCredentialRequest(new CredentialSpec(user)))).Token!;
        await cluster.AsRootAsync(new DeleteCredentialRequest(first.Credential.Id));

        (await store.PutTextAsync(user, "1")).ThrowIfNotApplied();
        await NextAsync(events, WatchEventKind.Change);
        Assert.Equal(2, fetches);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task TokenThatExpires_IsReplaced_UnderAHeldLockAndAnIdleWatch()
    {
        await cluster.AddUserAsync("expiring", StoreRights.None, AccessRule.Of("e/", KeyRights.Write | KeyRights.Lock));
        var fetches = 0;
        var store = cluster.Store(isInSilo: false, provider: async _ => Interlocked.Increment(ref fetches) > 1
            ? cluster.Tokens["expiring"]
            : (await cluster.AsRootAsync(new CreateCredentialRequest(new CredentialSpec("expiring", TimeToLive: TimeSpan.FromSeconds(2))))).Token!);
        await using var held = await store.AcquireLockAsync("e/job");
        await using var events = store.WatchAsync(WatchRequest.ForKey("e/k")).GetAsyncEnumerator();
        await NextAsync(events, WatchEventKind.Open);
        var change = NextAsync(events, WatchEventKind.Change);

        await Until.TrueAsync("the client has fetched the second token", () => fetches > 1);

        (await held.Store.PutTextAsync("e/k", "1")).ThrowIfNotApplied();
        await change;
        Assert.Equal(WatchEventKind.Open, (await store.WatchAsync(WatchRequest.ForKey("e/k")).FirstAsync()).Kind);
        Assert.Equal(2, fetches);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Lease_Expires_AfterItsUserWasDeleted()
    {
        var issued = await cluster.AddUserAsync("departed", StoreRights.None, AccessRule.Of("a/", KeyRights.Write));
        var (store, reader) = (cluster.Store(isInSilo: false, issued.Token), cluster.Store(isInSilo: false, cluster.Tokens["reader"]));
        await using var lease = await store.GrantLeaseAsync(TimeSpan.FromSeconds(3));
        (await store.PutTextAsync("a/departed", "1", options: new WriteOptions { Lease = lease.Id })).ThrowIfNotApplied();

        await cluster.AsRootAsync(new DeleteUserRequest("departed"));

        await Until.TrueAsync("the record is gone", async () => await reader.GetTextAsync("a/departed") is null);
        await Until.TrueAsync("the owner knows of the loss", () => lease.Lost.IsCancellationRequested);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task StoreCaller_Counts_OnlyWithTheRightToImpersonate(bool isInSilo)
    {
        var (frontend, reader) = (cluster.Store(isInSilo, cluster.Tokens["frontend"]), cluster.Store(isInSilo, cluster.Tokens["reader"]));
        Assert.Equal(ErrorCode.Forbidden, await RefusalOfAsync(async () => await frontend.PutTextAsync("a/on-behalf", "0")));

        StoreCaller.Set("owner", "Bearer");
        (await frontend.PutTextAsync("a/on-behalf", "1")).ThrowIfNotApplied();
        Assert.Equal(WatchEventKind.Open, (await frontend.WatchAsync(WatchRequest.ForKey("a/on-behalf")).FirstAsync()).Kind);
        Assert.Equal(ErrorCode.Forbidden, await RefusalOfAsync(async () => await frontend.PutTextAsync("b/on-behalf", "1")));
        Assert.Contains(cluster.Audit, entry => entry is { Kind: AuditEventKind.Refused, User: "owner", Impersonator: "frontend" });
        Assert.Equal(ErrorCode.Forbidden, await RefusalOfAsync(async () => await reader.PutTextAsync("a/on-behalf", "2")));
        Assert.Equal("1", await reader.GetTextAsync("a/on-behalf"));

        StoreCaller.Set("stranger", "Bearer");
        Assert.Equal(ErrorCode.Unauthenticated, await RefusalOfAsync(async () => await frontend.GetTextAsync("a/on-behalf")));
    }

    [Fact]
    public async Task KeepAlives_OfTwoImpersonatedUsers_AreNotSentAsOneOfThem()
    {
        var frontend = cluster.Store(isInSilo: true, cluster.Tokens["frontend"]);
        var leases = await Task.WhenAll(
            AsAsync("owner", () => frontend.MakeLeaseAsync(LongLife)), AsAsync("neighbour", () => frontend.MakeLeaseAsync(LongLife)));

        var alive = await Task.WhenAll(AsAsync("owner", () => KeepAsync(leases[0])), AsAsync("neighbour", () => KeepAsync(leases[1])));

        Assert.Equal([true, true], alive);

        ValueTask<bool> KeepAsync(LeaseId lease) => ((ILeaseSource)frontend).KeepLeaseWithOthersAsync(lease, Patience, CancellationToken.None);

        static async Task<T> AsAsync<T>(string user, Func<ValueTask<T>> call)
        {
            StoreCaller.Set(user, "Bearer");
            return await call();
        }
    }

    [Fact]
    public async Task UnknownToken_IsAccessStale_IfTheTableCannotBeReadInTime()
    {
        var router = cluster.Silo.GetRequiredService<IStoreRouter>().WithToken(AccessTokens.Create());

        // An unknown token causes at most ten refreshes a second, so a call with this timeout soon gives up on one.
        await Until.TrueAsync("a call gets an answer that a client retries", async () =>
            await router.ReadAsync(StoreKey.FromText("a/k"), ReadConsistency.Linearizable, TimeSpan.FromMilliseconds(1))
                is { TransientError: ErrorCode.AccessStale, Refusal: null, Result.Status: ReadStatus.Unavailable, Detail: not null });
    }

    [Fact]
    public async Task Token_AppearsInNoLog_NoArgumentText_AndNoRequestContext()
    {
        var (token, wrong) = (cluster.Tokens["owner"], AccessTokens.Create());
        var store = cluster.Store(isInSilo: false, token);

        cluster.Leaks.IsRecording = true;
        (await store.PutTextAsync("a/logged", "1")).ThrowIfNotApplied();
        await store.FindLockAsync("a/logged");
        await store.WatchAsync(WatchRequest.ForKey("a/logged")).FirstAsync();
        var refusal = await Assert.ThrowsAsync<StoreException>(async () => await cluster.Store(isInSilo: false, wrong).GetTextAsync("a/logged"));
        cluster.Leaks.IsRecording = false;

        Assert.Contains(cluster.Leaks.Texts, text => text.StartsWith("log:", StringComparison.Ordinal) && Has(text, nameof(IRouterGrain)));
        Assert.Contains(cluster.Leaks.Texts, text => text.StartsWith("filter:", StringComparison.Ordinal) && Has(text, nameof(IRouterGrain)));
        var texts = cluster.Leaks.Texts.Concat(cluster.Audit.Select(entry => entry.ToString())).Append(refusal.ToString());
        Assert.DoesNotContain(texts, text => Has(text, token) || Has(text, wrong));

        static bool Has(string text, string part) => text.Contains(part, StringComparison.Ordinal);
    }

    [Fact]
    public async Task SystemRecordsOfLocks_AreReportedInModeAudit_AndRefusedInModeOn()
    {
        var (router, key) = (new ClusterRouter(cluster.Client, TimeProvider.System), LockToken.KeyOf(StoreKey.FromText("a/old")));
        var take = Transaction.Of(Operation.Lock(new LockToken(StoreKey.FromText("a/old"), Revision.None, 9), LongLife, 1, false, Array.Empty<byte>()));

        await cluster.InModeAsync(AccessMode.Audit, async () =>
        {
            cluster.Audit.Clear();
            Assert.Equal(WriteStatus.Applied, (await router.WriteAsync(take, default, Patience)).Result?.Status);
            Assert.Equal(ReadStatus.Found, (await router.ReadAsync(key, ReadConsistency.Linearizable, Patience)).Result?.Status);
            Assert.Contains(cluster.Audit, entry => entry is { Kind: AuditEventKind.WouldRefuse, Operation: "write" });
            Assert.Contains(cluster.Audit, entry => entry is { Kind: AuditEventKind.WouldRefuse, Operation: "read" });
        });

        var administrator = cluster.Silo.GetRequiredService<IStoreRouter>().WithToken(cluster.Tokens["administrator"]);
        Assert.Equal(ErrorCode.Unauthenticated, (await router.WriteAsync(take, default, Patience)).Refusal);
        Assert.Equal(ErrorCode.Forbidden, (await administrator.WriteAsync(take, default, Patience)).Refusal);
        Assert.Equal(ErrorCode.Forbidden, (await administrator.ReadAsync(key, ReadConsistency.Linearizable, Patience)).Refusal);
    }

    [Theory, InlineData(false), InlineData(true)]
    public Task ModeOff_ServesEveryCaller(bool isInSilo) => cluster.InModeAsync(AccessMode.Off, async () =>
    {
        StoreCaller.Set("stranger", "Bearer");
        foreach (var token in new[] { null, "malformed", cluster.Tokens["reader"] })
        {
            (await cluster.Store(isInSilo, token).PutTextAsync("c/open", "1")).ThrowIfNotApplied();
        }
    });

    private static async Task<ErrorCode> RefusalOfAsync(Func<Task> call) => (await Assert.ThrowsAsync<StoreException>(call)).Code;

    private static async Task NextAsync(IAsyncEnumerator<WatchEvent> events, WatchEventKind kind)
    {
        do
        {
            Assert.True(await events.MoveNextAsync().AsTask().WaitAsync(Patience));
        }
        while (events.Current.Kind != kind);
    }
}
