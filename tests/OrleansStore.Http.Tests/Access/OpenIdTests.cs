using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Time.Testing;
using OrleansStore.Client;
using OrleansStore.Http.Authentication;
using OrleansStore.Http.Tests.Multiplexing;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests.Access;

[Trait("Category", "Slow")]
public sealed class OpenIdTests(AccessFixture store) : IAsyncLifetime, IClassFixture<AccessFixture>
{
    private readonly FakeTimeProvider _time = new();
    private readonly string _subject = $"auth0|{Guid.NewGuid()}";

    private TestIssuer Issuer { get; } = new();

    private TestHost Host { get; set; } = null!;

    private TestUser User { get; set; } = null!;

    private static long Now => TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();

    public async Task InitializeAsync()
    {
        await Issuer.StartAsync();
        User = await store.CreateUserAsync(credential: $""","kind":"openid","subject":"{_subject}" """);
    }

    public async Task DisposeAsync()
    {
        await Host.DisposeAsync();
        await Issuer.DisposeAsync();
    }

    [Theory]
    [InlineData("")]
    [InlineData("/")]
    public async Task ValidToken_HasTheRightsOfItsUser_UntilTheCredentialIsRevoked(string slash)
    {
        await StartAsync(slash);
        var token = Sign(("aud", new JsonArray("other", TestIssuer.Audience)));

        Assert.Equal(User.Name, (await CallAsync(token)).Member("user"));
        Assert.Equal(User.Name, (await CallAsync(Sign(("iss", $"{Issuer.Url}/")))).Member("user"));
        Assert.InRange((await Host.PutAsync("openid", "1", AccessFixture.Bearer(token))).Status, 200, 201);
        await store.RevokeAsync(User);
        await AssertRefusedAsync(token, "No user has the OpenID subject");
    }

    [Fact]
    public async Task InvalidTokens_AreRefused_WithTheReason()
    {
        Issuer.Keys.Add(("rsa", RSA.Create(2048)));
        await StartAsync();
        using var stranger = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var claims = TestIssuer.Encode(Issuer.ClaimsOf(_subject));
        var symmetric = $"{TestIssuer.Encode(new() { ["alg"] = "HS256", ["kid"] = "rsa" })}.{claims}";
        var mac = HMACSHA256.HashData(Encoding.ASCII.GetBytes(Issuer.Keys[^1].Key.ExportSubjectPublicKeyInfoPem()), Encoding.ASCII.GetBytes(symmetric));
        Assert.Equal(200, (await CallAsync(Sign())).Status);

        await AssertRefusedAsync(Sign(("exp", Now - 3600)), "expired");
        await AssertRefusedAsync(Sign(("exp", Now - 1)), "expired");
        await AssertRefusedAsync(Sign(("exp", null)), "claim exp");
        await AssertRefusedAsync(Sign(("nbf", Now + 600)), "not valid yet");
        await AssertRefusedAsync(Sign(("aud", "other")), "audience");
        await AssertRefusedAsync(Sign(("aud", null)), "audience");
        await AssertRefusedAsync(Sign(("iss", $"{Issuer.Url}2")), "The issuer of");
        await AssertRefusedAsync(Sign(("sub", null)), "claims sub");
        await AssertRefusedAsync(Sign(("sub", User.Name)), "No user has");
        await AssertRefusedAsync(Sign(("groups", new string('g', OpenIdLogins.MaxTokenLength))), "more than");
        await AssertRefusedAsync($"{TestIssuer.Encode(new() { ["alg"] = "none" })}.{claims}.", "not signed");
        await AssertRefusedAsync($"{symmetric}.{Base64Url.EncodeToString(mac)}", "not signed");
        await AssertRefusedAsync(Issuer.Sign(Issuer.ClaimsOf(_subject), ("first", stranger)), "not signed");
        await AssertRefusedAsync(Issuer.Sign(Issuer.ClaimsOf(_subject), ("unknown", stranger)), "not signed");
        await AssertRefusedAsync("a.b.c", "malformed");
        Assert.Equal(1, Issuer.Fetches);
    }

    [Fact]
    public async Task AlteredTokens_AreRefused_WithoutAnInternalError()
    {
        await StartAsync();
        var (token, random) = (Sign(), new Random(28));
        for (var i = 0; i < 100; i++)
        {
            // The last character of base64 has unused bits.
            var at = random.Next(token.Length - 1);
            var altered = token[..at] + "A_.%\"z"[random.Next(6)] + token[(at + random.Next(2))..];

            Assert.Equal((altered, altered == token ? 200 : 401), (altered, (await CallAsync(altered)).Status));
        }

        Assert.Empty(Host.Complaints);
    }

    // ASP.NET Core's own key cache refuses the first token with a new key.
    [Theory]
    [InlineData("second")]
    [InlineData("first")]
    public async Task NewKey_WorksAtOnce_AndAWithdrawnKeyEndsItsCachedTokens(string id)
    {
        await StartAsync();
        var old = Sign();
        Assert.Equal(200, (await CallAsync(old)).Status);

        Issuer.Keys[0] = (id, ECDsa.Create(ECCurve.NamedCurves.nistP256));
        _time.Advance(IssuerKeys.MinInterval);

        Assert.Equal(200, (await CallAsync(Sign())).Status);
        await AssertRefusedAsync(old, "not signed");
    }

    [Fact]
    public async Task WithdrawnKey_IsNoticedInTheBackground()
    {
        await StartAsync();
        var token = Sign();
        Assert.Equal(200, (await CallAsync(token)).Status);

        Issuer.Keys.Clear();
        _time.Advance(IssuerKeys.FetchInterval);

        await AwaitStatusAsync(token, 401);
    }

    [Fact]
    public async Task IssuerThatIsDown_Gives503_AndLeavesKnownKeysAndStoreTokensWorking()
    {
        Issuer.IsDown = true;
        await StartAsync();
        (await CallAsync(Sign())).AssertProblem(503, "access-stale");
        Assert.Equal(200, (await Host.GetAsync("/v1/status", store.Root)).Status);
        Assert.Contains("502", Assert.Single(Host.Complaints), StringComparison.Ordinal);

        Issuer.IsDown = false;
        _time.Advance(IssuerKeys.MinInterval);
        Assert.Equal(200, (await CallAsync(Sign())).Status);

        Issuer.IsDown = true;
        _time.Advance(IssuerKeys.FetchInterval);
        Assert.Equal(200, (await CallAsync(Sign())).Status);
        _time.Advance(IssuerKeys.MaxAge);
        Assert.Equal(503, (await CallAsync(Sign())).Status);
    }

    [Fact]
    public async Task IssuerThatHangs_Gives503_BeforeItsFetchEnds()
    {
        var answer = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Issuer.Delay = answer.Task;
        await StartAsync();

        var call = CallAsync(Sign());
        while (await Task.WhenAny(call, Task.Delay(10)) != call)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        (await call).AssertProblem(503, "access-stale");
        Assert.Empty(Host.Complaints);
        answer.SetResult();
        Assert.Equal(200, (await CallAsync(Sign())).Status);
    }

    [Theory]
    [InlineData("""{"issuer":"other\nline","jwks_uri":"{url}/keys"}""", "names the issuer 'other\\nline'")]
    [InlineData("""{"issuer":"{url}","jwks_uri":"/keys"}""", "not an https address")]
    [InlineData("<html>", "cannot be fetched")]
    public async Task BadDiscoveryDocument_IsLogged(string document, string reason)
    {
        Issuer.Discovery = document.Replace("{url}", Issuer.Url, StringComparison.Ordinal);
        await StartAsync();

        Assert.Equal(503, (await CallAsync(Sign())).Status);
        Assert.Contains(reason, Assert.Single(Host.Complaints), StringComparison.Ordinal);
    }

    [Fact]
    public async Task CachedToken_AndItsWatch_EndWhenTheTokenExpires()
    {
        await StartAsync();
        Assert.Equal(200, (await CallAsync(Sign())).Status);
        var token = Sign(("exp", Now + 2));

        var poll = await Host.GetAsync("/v1/watch?prefix=none/&wait=60s", AccessFixture.Bearer(token));

        poll.AssertProblem(401, "unauthenticated");
        await AssertRefusedAsync(token, "expired");
    }

    [Fact]
    public async Task TokenOfAMultiplexedConnection_IsVerifiedAgain_WhenTheKeysChange()
    {
        await StartAsync();
        var options = new HttpFacadeOptions { AllowsMultiplexing = true, OpenId = new(Issuer.Url, TestIssuer.Audience) };
        await using var server = await MultiplexHost.StartAsync(store.Store, options, _time);
        using var client = await server.ConnectMultiplexedAsync(own => own.Token = Sign());

        Issuer.Keys[0] = ("second", ECDsa.Create(ECCurve.NamedCurves.nistP256));
        _time.Advance(IssuerKeys.MinInterval);
        Assert.Equal(200, (await server.Host.GetAsync("/v1/access/whoami", AccessFixture.Bearer(Sign()))).Status);
        var plain = server.PlainRequests;

        Assert.Equal(ErrorCode.Unauthenticated, (await Assert.ThrowsAsync<StoreException>(async () => await client.GetAsync("a"))).Code);
        Assert.Equal(plain, server.PlainRequests);
    }

    [Fact]
    public async Task NewToken_IsAccepted_FromALimitedAddress()
    {
        await StartAsync(failures: 1);
        await AwaitStatusAsync(Sign(("aud", "other")), 429);

        Assert.Equal(200, (await CallAsync(Sign())).Status);
    }

    private async Task StartAsync(string slash = "", int failures = 1000) => Host = await TestHost.StartAsync(
        store.Store, new() { OpenId = new(Issuer.Url + slash, TestIssuer.Audience), MaxAuthenticationFailures = failures }, time: _time);

    private string Sign(params (string Name, JsonNode? Value)[] changes)
    {
        var claims = Issuer.ClaimsOf(_subject);
        foreach (var (name, value) in changes)
        {
            claims[name] = value;
            if (value is null)
            {
                claims.Remove(name);
            }
        }

        return Issuer.Sign(claims);
    }

    private Task<TestReply> CallAsync(string token) => Host.GetAsync("/v1/access/whoami", AccessFixture.Bearer(token));

    private async Task AssertRefusedAsync(string token, string reason) =>
        Assert.Contains(reason, (await CallAsync(token)).AssertProblem(401, "unauthenticated").Member("detail"), StringComparison.Ordinal);

    private async Task AwaitStatusAsync(string token, int status) =>
        await Until.TrueAsync($"the status is {status}", async () => (await CallAsync(token)).Status == status);
}
