using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Etcdserverpb;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Client;
using OrleansStore.Etcd.Tests.Support;
using OrleansStore.Http;
using OrleansStore.Http.Hosting;
using static OrleansStore.Etcd.Tests.Support.Connection;

namespace OrleansStore.Etcd.Tests;

[Trait("Category", "Integration")]
public sealed class AccessTests(GuardedEtcdFixture store) : IClassFixture<GuardedEtcdFixture>
{
    [Fact]
    public async Task Stranger_IsRefused_CreatesNoKeyspace_AndLearnsOnlyTheAddressThatItCalled()
    {
        var name = store.NewName();
        var endpoint = new Uri((await store.ServeAsync(EtcdFixture.OptionsFor(name))).Urls.First());
        using Connection anonymous = new(endpoint), unknown = new(endpoint, token: AccessTokens.Create());

        await RefusedAsync(StatusCode.InvalidArgument, "etcdserver: user name is empty", anonymous.PutAsync("a"));
        await RefusedAsync(StatusCode.InvalidArgument, "etcdserver: user name is empty", anonymous.Watch().NextAsync());
        await RefusedAsync(StatusCode.Unauthenticated, "etcdserver: invalid auth token", unknown.GetAsync("a"));
        await RefusedAsync(StatusCode.InvalidArgument, "etcdserver: user name is empty", anonymous.PutAsync("not read", new string('v', 2_200_000)));
        var login = new Auth.AuthClient(anonymous.Channel).AuthenticateAsync(new() { Name = new string('n', 100_000) });
        await RefusedAsync(StatusCode.InvalidArgument, "etcdserver: request is too large", login.ResponseAsync);
        var members = await new Cluster.ClusterClient(anonymous.Channel).MemberListAsync(new());

        Assert.Equal(endpoint, new Uri(Assert.Single(members.Members).ClientURLs[0]));
        Assert.DoesNotContain(await store.Store.ListKeyspacesAsync(default), keyspace => keyspace.Name == name);
    }

    [Fact]
    public async Task Login_NeedsATokenOfTheNamedUser_AndItsResultWorksInJson()
    {
        var (user, token) = await CreateUserAsync();
        using var etcd = new Connection(store.Endpoint, $"{user}/");
        var auth = new Auth.AuthClient(etcd.Channel);

        foreach (var (name, password) in new[] { (user, "wrong"), (user, ""), ("root", token.Token!) })
        {
            var attempt = auth.AuthenticateAsync(new() { Name = name, Password = password }).ResponseAsync;
            await RefusedAsync(StatusCode.InvalidArgument, "etcdserver: authentication failed, invalid user ID or password", attempt);
        }

        var login = await auth.AuthenticateAsync(new() { Name = user, Password = token.Token });
        etcd.Http.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", login.Token);
        Assert.Equal(200, (await etcd.PostAsync("/v3/kv/put", $$"""{"key": "{{etcd.Key("a").ToBase64()}}"}""")).Status);
        await Until.TrueAsync("the refusal is logged", async () => (await store.ReadAuditLogAsync()).Contains("Authenticate", StringComparison.Ordinal));
    }

    [Fact]
    public async Task User_ReachesOnlyItsPrefix_InEveryKindOfRequest()
    {
        var (user, token) = await CreateUserAsync();
        using Connection etcd = new(store.Endpoint, $"{user}/", token.Token), root = store.Connect(store.RootToken);
        var foreignLease = await root.GrantAsync();
        var revision = await root.PutAsync("secret", lease: foreignLease);
        var (secret, all) = (root.Key("secret"), Bytes("\0"));
        var hidden = new TxnRequest { Failure = { new RequestOp { RequestRange = new() { Key = secret } } } };

        var ownLease = await etcd.GrantAsync();
        await etcd.PutAsync("a", lease: ownLease);
        await etcd.Locks.LockAsync(new() { Name = etcd.Key("lock"), Lease = ownLease });
        Assert.Equal(2, (await etcd.ListAsync()).Count);
        Assert.Empty((await etcd.Leases.LeaseTimeToLiveAsync(new() { ID = foreignLease, Keys = true })).Keys);
        Task[] calls =
        [
            etcd.Keys.RangeAsync(new() { Key = etcd.Start, RangeEnd = all, CountOnly = true }).ResponseAsync,
            new Maintenance.MaintenanceClient(etcd.Channel).HashKVAsync(new()).ResponseAsync,
            new Auth.AuthClient(etcd.Channel).UserGrantRoleAsync(new() { User = user, Role = "root" }).ResponseAsync,
            new Auth.AuthClient(etcd.Channel).UserListAsync(new()).ResponseAsync,
            new Auth.AuthClient(etcd.Channel).AuthDisableAsync(new()).ResponseAsync,
            etcd.Keys.DeleteRangeAsync(new() { Key = secret }).ResponseAsync,
            etcd.Keys.TxnAsync(new() { Compare = { new Compare { Key = secret } } }).ResponseAsync,
            etcd.Keys.TxnAsync(new() { Success = { new RequestOp { RequestTxn = hidden } } }).ResponseAsync,
            etcd.Keys.CompactAsync(new() { Revision = revision }).ResponseAsync,
            etcd.Leases.LeaseRevokeAsync(new() { ID = foreignLease }).ResponseAsync,
            etcd.PutAsync("b", lease: foreignLease),
            etcd.Locks.LockAsync(new() { Name = etcd.Key("other-lock"), Lease = foreignLease }).ResponseAsync,
            etcd.Locks.UnlockAsync(new() { Key = secret }).ResponseAsync,
        ];
        await Task.WhenAll(calls.Select(call => RefusedAsync(StatusCode.PermissionDenied, "etcdserver: permission denied", call)));
        await Until.TrueAsync("the refusal is logged", async () =>
            (await store.ReadAuditLogAsync()).Contains($"\"revoke-lease\",\"user\":\"{user}\"", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Watch_IsRefusedAloneOutsideThePrefix_AndEndsWithItsToken()
    {
        var (user, token) = await CreateUserAsync();
        using var etcd = new Connection(store.Endpoint, $"{user}/", token.Token);
        using var stream = etcd.Watch();

        var refused = await stream.CreateAsync(new() { Key = Bytes("other") });
        var allowed = await stream.CreateAsync(new() { Key = etcd.Start, RangeEnd = etcd.End });
        await store.Administrator.Access.DeleteCredentialAsync(token.Credential.Id);

        Assert.Equal((true, "rpc error: code = PermissionDenied desc = etcdserver: permission denied"), (refused.Canceled, refused.CancelReason));
        Assert.False(allowed.Canceled);
        await RefusedAsync(StatusCode.Unauthenticated, "etcdserver: invalid auth token", stream.NextAsync());
    }

    [Fact]
    public async Task Watch_EndsAlone_WhenItsRightIsTakenAway()
    {
        var (user, token) = await CreateUserAsync();
        using var etcd = new Connection(store.Endpoint, $"{user}/", token.Token);
        using var stream = etcd.Watch();
        var (lost, kept) = (await stream.CreateAsync(new() { Key = etcd.Key("lost") }), await stream.CreateAsync(new() { Key = etcd.Key("kept") }));

        await store.Administrator.Access.PutRoleAsync(new(user) { Rules = [new("etcd", etcd.Key("kept").ToByteArray(), KeyRights.Read | KeyRights.Write)] });
        var end = await stream.NextAsync();
        await etcd.PutAsync("kept");

        Assert.Equal((lost.WatchId, true), (end.WatchId, end.Canceled));
        Assert.EndsWith("permission denied", end.CancelReason, StringComparison.Ordinal);
        Assert.Equal(kept.WatchId, (await stream.NextAsync()).WatchId);
    }

    [Fact]
    public async Task FailureLimit_IsSharedBetweenFronts()
    {
        var shared = new Http.Fronts.SharedLimits(new() { MaxAuthenticationFailures = 1 }, new StoppedClock());
        var options = EtcdFixture.OptionsFor("etcd") with { Limits = new() { Shared = shared } };
        using var first = new Connection(new Uri((await store.ServeAsync(options)).Urls.First()), token: "wrong");
        using var second = new Connection(new Uri((await store.ServeAsync(options)).Urls.First()), token: "wrong");

        await RefusedAsync(StatusCode.Unauthenticated, "etcdserver: invalid auth token", first.GetAsync("a"));
        await RefusedAsync(StatusCode.ResourceExhausted, "etcdserver: too many requests", second.GetAsync("a"));
    }

    [Fact, Trait("Category", "Slow")]
    public async Task CorrectPassword_IsRefusedToo_AfterTooManyWrongOnes()
    {
        var shared = new Http.Fronts.SharedLimits(new() { MaxAuthenticationFailures = 1 }, new StoppedClock());
        var front = await store.ServeAsync(EtcdFixture.OptionsFor("etcd") with { Limits = new() { Shared = shared } });
        using var etcd = new Connection(new Uri(front.Urls.First()), token: store.RootToken);
        var (auth, user) = (new Auth.AuthClient(etcd.Channel), store.NewName());
        await auth.UserAddAsync(new() { Name = user, Password = "right" });
        await LogInAsync("right");

        await RefusedAsync(StatusCode.InvalidArgument, "etcdserver: authentication failed", LogInAsync("wrong"));
        await RefusedAsync(StatusCode.InvalidArgument, "etcdserver: authentication failed", LogInAsync("wrong"));
        await RefusedAsync(StatusCode.ResourceExhausted, "etcdserver: too many requests", LogInAsync("right"));

        Task LogInAsync(string password) => auth.AuthenticateAsync(new() { Name = user, Password = password }).ResponseAsync;
    }

    [Fact, Trait("Category", "Slow")]
    public async Task CorrectPassword_IsAccepted_AfterBadTokensAndTheWrongPasswordsOfAnotherUser()
    {
        var shared = new Http.Fronts.SharedLimits(new() { MaxAuthenticationFailures = 1 }, new StoppedClock());
        var endpoint = new Uri((await store.ServeAsync(EtcdFixture.OptionsFor("etcd") with { Limits = new() { Shared = shared } })).Urls.First());
        using Connection root = new(endpoint, token: store.RootToken), revoked = new(endpoint, token: AccessTokens.Create());
        var user = store.NewName();
        await new Auth.AuthClient(root.Channel).UserAddAsync(new() { Name = user, Password = "right" });

        await RefusedAsync(StatusCode.Unauthenticated, "etcdserver: invalid auth token", revoked.GetAsync("a"));
        await RefusedAsync(StatusCode.ResourceExhausted, "etcdserver: too many requests", revoked.GetAsync("a"));
        await RefusedAsync(StatusCode.InvalidArgument, "etcdserver: authentication failed", LogInAsync("other"));
        await RefusedAsync(StatusCode.InvalidArgument, "etcdserver: authentication failed", LogInAsync("other"));
        await RefusedAsync(StatusCode.ResourceExhausted, "etcdserver: too many requests", LogInAsync("other"));

        await LogInAsync(user);

        Task LogInAsync(string name) => new Auth.AuthClient(revoked.Channel).AuthenticateAsync(new() { Name = name, Password = "right" }).ResponseAsync;
    }

    [Fact]
    public async Task User_ReadsItselfAndItsRoles_ButNoOthers()
    {
        var (user, token) = await CreateUserAsync();
        var (other, _) = await CreateUserAsync();
        using var etcd = store.Connect(token.Token);
        var auth = new Auth.AuthClient(etcd.Channel);

        Assert.Equal(user, Assert.Single((await auth.UserGetAsync(new() { Name = user })).Roles));
        Assert.Equal($"{user}/", Assert.Single((await auth.RoleGetAsync(new() { Role = user })).Perm).Key.ToStringUtf8());
        await RefusedAsync(StatusCode.PermissionDenied, "etcdserver: permission denied", auth.UserGetAsync(new() { Name = other }).ResponseAsync);
        await RefusedAsync(StatusCode.PermissionDenied, "etcdserver: permission denied", auth.RoleGetAsync(new() { Role = other }).ResponseAsync);
    }

    [Fact]
    public async Task Administrator_RemovesItself_OnlyIfAnotherRemains()
    {
        const string Refusal = "etcdserver: invalid auth management";
        var (user, token) = await CreateUserAsync();
        var (other, _) = await CreateUserAsync();
        await store.Administrator.Access.PutRoleAsync(new(user) { Rights = StoreRights.Admin });
        using var etcd = store.Connect(token.Token);
        var auth = new Auth.AuthClient(etcd.Channel);

        await RefusedAsync(StatusCode.InvalidArgument, Refusal, auth.UserDeleteAsync(new() { Name = user }).ResponseAsync);
        await RefusedAsync(StatusCode.InvalidArgument, Refusal, auth.UserRevokeRoleAsync(new() { Name = user, Role = user }).ResponseAsync);
        await RefusedAsync(StatusCode.InvalidArgument, Refusal, auth.RoleDeleteAsync(new() { Role = user }).ResponseAsync);

        await auth.UserGrantRoleAsync(new() { User = other, Role = "root" });
        await auth.UserDeleteAsync(new() { Name = user });
    }

    [Fact]
    public async Task Metrics_NeedTheRightToMonitor()
    {
        var limits = new HttpFacadeOptions { Shared = new(new(), store.Clock) };
        await store.Datacenters[0].ServeAsync(server => server.Listen(IPAddress.Loopback, 0), app => app.MapOrleansStore(store.Store, limits, store.Clock));
        var url = new Uri($"{(await store.ServeAsync(EtcdFixture.OptionsFor("etcd") with { Limits = limits })).Urls.First()}/metrics");
        var endpoint = new Uri(url, "/");
        using Connection root = new(endpoint, token: store.RootToken), user = new(endpoint, token: (await CreateUserAsync()).Token.Token), none = new(endpoint);

        Assert.Contains("orleansstore_etcd_watches", await root.Http.GetStringAsync(url), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Forbidden, (await user.Http.GetAsync(url)).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await none.Http.GetAsync(url)).StatusCode);
    }

    [Fact]
    public async Task ClientCertificate_NamesTheUser_OverGrpcAndJson()
    {
        using var folder = new TestFolder();
        using TestAuthority authority = new(), foreign = new();
        var (user, _) = await CreateUserAsync();
        await store.Administrator.Access.CreateCredentialAsync(user, new() { Kind = CredentialKind.Certificate, Subject = user });
        var (chain, key) = authority.Issue("localhost");
        await Task.WhenAll(File.WriteAllTextAsync(folder.Child("pem"), chain + "\n" + key), File.WriteAllTextAsync(folder.Child("ca"), authority.Pem));
        using var tls = new HttpTlsOptions(folder.Child("pem"), folder.Child("pem")) { ClientAuthorityPath = folder.Child("ca") }
            .Load("one", NullLoggerFactory.Instance, TimeProvider.System);
        var endpoint = new Uri((await store.ServeAsync(EtcdFixture.OptionsFor("etcd"), tls)).Urls.First());
        using Connection trusted = Connect(authority, user), forged = Connect(foreign, user), unlinked = Connect(authority, "unlinked");

        await trusted.PutAsync("a");

        Assert.Equal("1", (string?)(await trusted.PostAsync("/v3/kv/range", $$"""{"key": "{{trusted.Key("a").ToBase64()}}"}""")).Body["count"]);
        await RefusedAsync(StatusCode.Unauthenticated, "etcdserver: invalid auth token", forged.GetAsync("a"));
        await RefusedAsync(StatusCode.PermissionDenied, "etcdserver: permission denied: No user has the certificate name 'unlinked'", unlinked.GetAsync("a"));
        await RefusedAsync(StatusCode.PermissionDenied, "etcdserver: permission denied", trusted.Keys.RangeAsync(new() { Key = Bytes("x") }).ResponseAsync);
        await Until.TrueAsync("both refusals name the certificate", async () => await store.ReadAuditLogAsync() is var log
            && log.Contains($"\"subject\":\"{user}\"", StringComparison.Ordinal) && log.Contains($"Its name is '{user}'", StringComparison.Ordinal));

        Connection Connect(TestAuthority issuer, string name)
        {
            var (certificate, secret) = issuer.Issue(name, TestAuthority.ClientRole);
            var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            trust.CustomTrustStore.Add(authority.Certificate);
            var own = X509CertificateLoader.LoadPkcs12(X509Certificate2.CreateFromPem(certificate, secret).Export(X509ContentType.Pkcs12), password: null);
            var options = new SslClientAuthenticationOptions { CertificateChainPolicy = trust, LocalCertificateSelectionCallback = (_, _, _, _, _) => own };
            return new Connection(new UriBuilder(endpoint) { Host = "localhost" }.Uri, $"{user}/", tls: options);
        }
    }

    /// <summary>Creates a user that may write the keys that begin with its name.</summary>
    private async Task<(string User, IssuedCredential Token)> CreateUserAsync()
    {
        var (name, access) = (store.NewName(), store.Administrator.Access);
        await access.PutRoleAsync(new(name) { Rules = [new("etcd", Encoding.UTF8.GetBytes($"{name}/"), KeyRights.Read | KeyRights.Write)] });
        await access.PutUserAsync(name, [name]);
        return (name, await access.CreateCredentialAsync(name));
    }

    private sealed class StoppedClock : TimeProvider
    {
        public override long GetTimestamp() => 0;
    }
}
