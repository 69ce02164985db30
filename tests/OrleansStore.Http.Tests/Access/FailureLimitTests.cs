using System.Net;
using Microsoft.Extensions.Time.Testing;
using OrleansStore.Http.Authentication;
using OrleansStore.Http.Tests.Support;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Tables;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Tests.Access;

[Trait("Category", "Integration")]
public sealed class FailureLimitTests(AccessFixture store) : IClassFixture<AccessFixture>
{
    [Fact]
    public async Task LimitedAddress_Gets429ForBadTokens_ButKeepsItsValidOnes()
    {
        // The limit expires by the facade's clock, which this test does not advance.
        await using var host = await TestHost.StartAsync(store.Store, new() { MaxAuthenticationFailures = 2 }, time: new FakeTimeProvider());
        Assert.Equal(401, (await host.GetAsync("/v1/kv/a", AccessFixture.Bearer("wrong"))).Status);
        await LimitAsync(host);

        var user = await store.CreateUserAsync();
        var limited = await host.GetAsync("/v1/kv/a", AccessFixture.Bearer(AccessTokens.Create()));

        Assert.Equal("1", limited.AssertProblem(429, "too-many-failures").Header("Retry-After"));
        Assert.Equal(201, (await host.PutAsync("limited", "1", user.Header)).Status);
        Assert.Equal(401, (await host.GetAsync("/v1/kv/a")).Status);
        Assert.Equal(200, (await host.GetAsync("/health/ready", AccessFixture.Bearer("wrong"))).Status);
        Assert.Matches(
            "orleansstore_http_authentication_failures_total{.*credential=\"token\".*result=\"limited\".*} [1-9]",
            (await host.GetAsync("/metrics", store.Root)).Text);
    }

    // Served without its user, a write would get another request id than its retry.
    [Fact]
    public async Task NewToken_FromALimitedAddress_GetsItsUser_InModeOff()
    {
        using var open = new AccessFixture { Mode = AccessMode.Off };
        await open.InitializeAsync();
        try
        {
            await using var host = await TestHost.StartAsync(open.Store, new() { MaxAuthenticationFailures = 1 }, time: new FakeTimeProvider());
            await LimitAsync(host);
            var (access, token) = (open.Store.Access!, AccessTokens.Create());
            await open.AdministerAsync("PUT", "/v1/access/users/late");
            var credential = new StoredCredential(
                new("0000000000000001", "late", CredentialKind.Token), (await access.GetCurrentTableAsync(default)).FindUser("late")!.Id, TokenHash.Of(token));

            // As if through another datacenter: the table in memory does not have the token yet.
            var write = new Transaction([], [AccessRecords.Put(credential), Operation.Put(AccessRecords.VersionKey, default)]);
            await access.Records.WriteAsync(write, TimeSpan.FromSeconds(30), default);

            Assert.Equal("late", (await host.GetAsync("/v1/access/whoami", AccessFixture.Bearer(token))).Member("user"));
        }
        finally
        {
            await open.DisposeAsync();
        }
    }

    [Fact]
    public async Task UnknownToken_IsRefusedWithoutWaiting_ForALimitedAddress()
    {
        var users = store.Store.Access!.Authenticator;

        var caller = users.AuthenticateTokenAsync(AccessTokens.Create(), TableLookup.NoWait, CancellationToken.None);

        Assert.True(caller.IsCompleted);
        Assert.NotNull((await caller).Rejection);
    }

    [Theory]
    [InlineData("192.0.2.1", "::ffff:192.0.2.1")]
    [InlineData("2001:db8::1", "2001:db8::ffff:2")]
    public void Limit_CoversAllAddressesOfAHost_AndEnds(string first, string second)
    {
        var time = new FakeTimeProvider();
        var limiter = new FailureLimiter(burst: 1, time);
        for (var i = 0; limiter.TryCount(IPAddress.Parse(first)); i++)
        {
            Assert.True(i < 100, "The address was never limited.");
        }

        Assert.True(limiter.IsLimited(IPAddress.Parse(second)));

        // An unrelated address shares the slot with a probability of 1 in 4,096.
        Assert.InRange(Enumerable.Range(0, 200).Count(i => limiter.IsLimited(IPAddress.Parse($"198.51.100.{i}"))), 0, 5);
        time.Advance(FailureLimiter.Period);
        Assert.False(limiter.IsLimited(IPAddress.Parse(second)));
    }

    private static async Task LimitAsync(TestHost host)
    {
        for (var i = 0; (await host.GetAsync("/v1/access/whoami", AccessFixture.Bearer("wrong"))).Status != 429; i++)
        {
            Assert.True(i < 100, "The address was never limited.");
        }
    }
}
