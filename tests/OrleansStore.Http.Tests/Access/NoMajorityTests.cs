using Microsoft.Extensions.Time.Testing;
using OrleansStore.Http.Tests.Support;
using OrleansStore.Service;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Tables;
using OrleansStore.Service.Pipeline;

namespace OrleansStore.Http.Tests.Access;

/// <summary>A datacenter that has started without a majority, and so has no table of users.</summary>
[Trait("Category", "Integration")]
public sealed class NoMajorityTests(AccessFixture store) : IClassFixture<AccessFixture>
{
    [Fact]
    public async Task Token_IsUnverifiedWithoutALongWait_OnceARefreshHasFailed()
    {
        var records = new UnreachableRecords();
        using var access = Create(records);
        Assert.False(await access.RefreshAsync());
        records.IsSilent = true;

        var waited = await access.Authenticator.AuthenticateTokenAsync(AccessTokens.Create(), default).AsTask().WaitAsync(TimeSpan.FromSeconds(30));
        var limited = await access.Authenticator.AuthenticateTokenAsync(AccessTokens.Create(), TableLookup.NoWait, default);

        Assert.Equal((CallerKind.Unverified, CallerKind.Unverified), (waited.Kind, limited.Kind));
    }

    [Fact]
    public async Task UnverifiedTokens_DoNotLimitTheirAddress()
    {
        using var access = Create(new UnreachableRecords());
        var service = new OtherAccess(store.Store, access);
        await using var host = await TestHost.StartAsync(service, new() { MaxAuthenticationFailures = 2 }, time: new FakeTimeProvider());
        for (var i = 0; i < 4; i++)
        {
            (await host.GetAsync("/v1/access/whoami", AccessFixture.Bearer(AccessTokens.Create()))).AssertProblem(503, "access-stale");
        }

        Assert.Equal(401, (await host.GetAsync("/v1/access/whoami", AccessFixture.Bearer("wrong"))).Status);
    }

    private static AccessControl Create(IAccessRecordStore records)
    {
        var access = new AccessControl(new AccessOptions(), records, TimeProvider.System, static () => default, static () => default);
        access.SetStoredMode(AccessMode.On);
        return access;
    }

    /// <summary>Passes all requests to a real store, but authenticates with another table.</summary>
    private sealed class OtherAccess(IStoreService real, AccessControl access) : FakeStore
    {
        public override AccessControl Access => access;

        public override AccessGate? Gate => real.Gate;

        public override ValueTask<TResult> ExecuteAsync<TResult>(StoreRequest<TResult> request, RequestContext context, CancellationToken cancellationToken) =>
            real.ExecuteAsync(request, context, cancellationToken);
    }

    private sealed class UnreachableRecords : IAccessRecordStore
    {
        public bool IsSilent { get; set; }

        public ValueTask<ReadResult> ReadAsync(StoreKey key, TimeSpan timeout) => IsSilent
            ? new(new TaskCompletionSource<ReadResult>().Task)
            : new(new ReadResult(ReadStatus.Unavailable, null, Revision.None, LogIndex.None));

        public ValueTask<ScanReply> ScanAsync(ScanRequest request, TimeSpan timeout) => throw new NotSupportedException();

        public ValueTask<WriteResult> WriteAsync(Transaction transaction, TimeSpan timeout, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
