using Microsoft.Extensions.Time.Testing;
using OrleansStore.Client.Credentials;
using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests.Http;

[Trait("Category", "Integration")]
public sealed class TokenTests
{
    private const string Open = """{"event":"open","token":"t0"}""";
    private const string Progress = """{"event":"progress","token":"t1"}""";
    private const string Expired = """{"event":"failed","code":"unauthenticated","detail":"expired"}""";

    private static readonly ScriptedReply Unauthenticated = ScriptedReply.Problem(401, "unauthenticated");
    private static readonly WatchRequest Watch = WatchRequest.ForKey(Scripted.Key);

    private int _calls;

    [Theory]
    [InlineData(401, "unauthenticated", ErrorCode.Unauthenticated)]
    [InlineData(403, "forbidden", ErrorCode.Forbidden)]
    public async Task Refusal_FailsAtOnce_WithoutTryingOtherDatacenters(int status, string name, ErrorCode code)
    {
        await using var first = ScriptedServer.Answering(ScriptedReply.Problem(status, name));
        await using var second = ScriptedServer.Answering(ScriptedReply.Put(1));
        using var store = Scripted.Connect([first.Address, second.Address], options => options.Token = "secret\r\n");

        var failure = await Assert.ThrowsAsync<StoreException>(async () => await store.PutAsync());

        Assert.Equal((code, false), (failure.Code, failure.IsTransient));
        Assert.Equal(["secret"], TokensOf(first));
        Assert.Empty(second.Requests);
    }

    [Fact]
    public async Task Write_KeepsItsIdAndBody_AcrossALostAttemptAndARenewal()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Problem(504, "outcome-unknown"), Unauthenticated, ScriptedReply.Put(7));
        using var store = Connect(server);

        Assert.IsType<WriteOutcome.Applied>(await store.PutAsync());

        Assert.Equal(["token1", "token1", "token2"], TokensOf(server));
        Assert.Single(server.Requests.Select(request => request.RequestId).Distinct());
        Assert.All(server.Requests, request => Assert.Equal(Scripted.Value, request.Body));
    }

    [Fact]
    public async Task Write_HasAnUnknownOutcome_WhenItIsRefusedAfterALostAttempt()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Problem(504, "outcome-unknown"), Unauthenticated);
        using var store = Connect(server);

        var unknown = await Assert.ThrowsAsync<OutcomeUnknownException>(async () => await store.PutAsync());

        Assert.Equal(ErrorCode.Unauthenticated, Assert.IsType<StoreException>(unknown.InnerException).Code);
        Assert.Equal(["token1", "token1", "token2"], TokensOf(server));
    }

    [Fact]
    public async Task ConcurrentRequests_ShareOneRenewal_AndAForbiddenOneCausesNone()
    {
        await using var server = new ScriptedServer(request => TokenOf(request) == "token1" ? Unauthenticated : ScriptedReply.Value("v"));
        using var store = Connect(server);

        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => store.GetAsync(Scripted.Key).AsTask()));
        server.Script = _ => ScriptedReply.Problem(403, "forbidden");
        await Assert.ThrowsAsync<StoreException>(async () => await store.GetAsync(Scripted.Key));

        Assert.Equal(2, _calls);
    }

    [Fact]
    public async Task LimitedFailures_RenewTheToken_AndWaitAsAsked()
    {
        var time = new SteppedTime();
        var limited = ScriptedReply.Problem(429, "too-many-failures", ("Content-Type", "application/problem+json"), ("Retry-After", "4"));
        await using var server = ScriptedServer.Answering(limited);
        using var store = Scripted.Connect([server.Address], options =>
            (options.TokenProvider, options.MaxBackoff) = (_ => new(++_calls == 1 ? "old" : "new"), TimeSpan.FromSeconds(1)), time);

        var failure = await Assert.ThrowsAsync<StoreException>(async () => await store.PutAsync());

        Assert.Equal(ErrorCode.Unauthenticated, failure.Code);
        Assert.Equal(["old", "new", "new", "new"], TokensOf(server));
        Assert.Equal(ErrorCode.Unauthenticated, (await Assert.ThrowsAsync<StoreException>(() => TakeAsync(store, 1))).Code);
    }

    [Fact]
    public async Task FailingProvider_FailsTheCall_AndIsAskedAgainByTheNext()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Put(1));
        using var store = Connect(server, _ => ++_calls switch { 1 => throw new IOException("issuer down"), 2 => new("two words"), _ => new("good") });

        var thrown = await Assert.ThrowsAsync<StoreException>(async () => await store.PutAsync());
        var malformed = await Assert.ThrowsAsync<StoreException>(async () => await store.PutAsync());

        Assert.Equal((ErrorCode.Unauthenticated, true, "issuer down"), (thrown.Code, thrown.IsTransient, thrown.InnerException?.Message));
        Assert.DoesNotContain("two words", malformed.ToString(), StringComparison.Ordinal);
        Assert.IsType<WriteOutcome.Applied>(await store.PutAsync());
        Assert.Equal(["good"], TokensOf(server));
    }

    [Fact]
    public async Task SlowProvider_FailsAWriteDefinitely_AndCancellationStaysCancellation()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Put(1));
        var options = StoreClientOptions.For(server.Address.ToString());
        options.TokenProvider = _ => new(new TaskCompletionSource<string>().Task);
        using var store = new HttpStore(options);
        using var cancellation = new CancellationTokenSource();

        var failure = await Assert.ThrowsAsync<StoreException>(async () => await store.PutAsync(new WriteOptions { Timeout = TimeSpan.FromMilliseconds(20) }));
        var cancelled = store.PutAsync(cancellationToken: cancellation.Token).AsTask();
        await cancellation.CancelAsync();

        Assert.Contains("token provider", failure.Message, StringComparison.Ordinal);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        Assert.Empty(server.Requests);
    }

    [Fact]
    public async Task HangingProvider_IsAbandoned()
    {
        var time = new FakeTimeProvider();
        var source = TokenSource.Create(null, _ => ++_calls == 1 ? new(new TaskCompletionSource<string>().Task) : new("good"), time)!;

        var first = source.GetAsync(CancellationToken.None).AsTask();
        time.Advance(TokenSource.ProviderTimeout);

        await Assert.ThrowsAsync<StoreException>(() => first);
        Assert.Equal("good", await source.GetAsync(CancellationToken.None));
    }

    [Fact]
    public async Task Refresh_KeepsTheToken_WhileTheProviderFailsOrHangs()
    {
        var (time, interval, slow) = (new FakeTimeProvider(), TimeSpan.FromSeconds(5), new TaskCompletionSource<string>());
        var source = TokenSource.Create(null, _ => ++_calls switch { 1 => new("old"), 2 => throw new IOException(), _ => new(slow.Task) }, time, interval)!;
        foreach (var calls in (int[])[1, 2, 3, 3])
        {
            Assert.Equal(("old", "old", calls), (await source.GetAsync(CancellationToken.None), source.Peek(), _calls));
            time.Advance(interval);
        }

        slow.SetResult("new");
        await Until.TrueAsync("the new token is used", () => source.Peek() == "new");
    }

    [Fact]
    public async Task IgnoredToken_IsRenewed_AlsoForAnOpenWatch()
    {
        var (time, ignored) = (new FakeTimeProvider(), ScriptedReply.Problem(404, "not-found", ("WWW-Authenticate", "Bearer")));
        await using var server = ScriptedServer.Answering(Stream(Open, Progress), ignored, Stream(Open, Progress));
        using var store = new HttpStore(
            new StoreClientOptions { Endpoints = [server.Address], LearnsEndpoints = false, TokenProvider = _ => new($"token{++_calls}") }, time);
        await using var watch = store.WatchAsync(Watch).GetAsyncEnumerator();
        await watch.MoveNextAsync();

        time.Advance(TimeSpan.FromSeconds(1));
        await store.GetAsync(Scripted.Key);
        await watch.MoveNextAsync();

        Assert.Equal(["token1", "token1", "token2"], TokensOf(server));
    }

    [Fact]
    public async Task StaleDatacenter_IsLeftForAnother_ByRequestsAndWatches()
    {
        await using var stale = ScriptedServer.Answering(ScriptedReply.Problem(503, "access-stale"));
        await using var fresh = ScriptedServer.Answering(ScriptedReply.Put(1), Stream(Open));
        using var writer = Scripted.Connect(stale, fresh);
        using var watcher = Scripted.Connect(stale, fresh);

        Assert.IsType<WriteOutcome.Applied>(await writer.PutAsync());
        Assert.Equal([WatchEventKind.Open], await TakeAsync(watcher, 1));
        Assert.Equal(2, stale.Requests.Count);
    }

    // etcd's client kept the expired token when a watch reconnected, and the watch failed or hung.
    [Fact]
    public async Task Watch_ResumesWithANewToken_WhenItsTokenExpires()
    {
        await using var server = ScriptedServer.Answering(Stream(Open, Expired), Unauthenticated, Stream(Open, Progress));
        using var store = Connect(server);

        Assert.Equal([WatchEventKind.Open, WatchEventKind.Progress], await TakeAsync(store, 2));

        Assert.Equal(["token1", "token1", "token2"], TokensOf(server));
        Assert.Contains("from=t0", server.Requests[2].Target, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Watch_OutlastsAFailureOfTheProvider()
    {
        await using var server = ScriptedServer.Answering(Stream(Open, Expired), Unauthenticated, Stream(Open, Progress));
        using var store = Connect(server, _ => ++_calls is 2 or 3 ? throw new IOException("issuer down") : new($"token{_calls}"));

        Assert.Equal([WatchEventKind.Open, WatchEventKind.Progress], await TakeAsync(store, 2));
        Assert.Equal(["token1", "token1", "token4"], TokensOf(server));
    }

    [Theory]
    [InlineData("unauthenticated", ErrorCode.Unauthenticated, 3)]
    [InlineData("forbidden", ErrorCode.Forbidden, 1)]
    public async Task Watch_Ends_WhenAccessIsRevoked(string name, ErrorCode code, int requests)
    {
        await using var server = ScriptedServer.Answering(Stream(Open, $$"""{"event":"failed","code":"{{name}}"}"""), Unauthenticated);
        using var store = Connect(server);

        Assert.Equal(code, (await Assert.ThrowsAsync<StoreException>(() => TakeAsync(store, 2))).Code);
        Assert.Equal(requests, server.Requests.Count);
    }

    [Fact]
    public async Task NearCache_StopsServing_WhenAccessIsRevoked()
    {
        var revoked = new TaskCompletionSource();
        await using var server = new ScriptedServer(request => request.Number == 0 ? Stream(Open)
            : revoked.Task.IsCompleted ? Unauthenticated
            : request.Headers.ContainsKey("Accept") ? Unauthenticated with { After = revoked.Task }
            : ScriptedReply.Value("v"));
        using var store = Connect(server);
        await using var cache = await NearCache.OpenAsync(store);
        await cache.GetAsync(Scripted.Key);
        await cache.GetAsync(Scripted.Key);

        revoked.SetResult();
        await Until.TrueAsync("the cache is empty", () => cache.Bytes == 0);

        Assert.Equal((1, ErrorCode.Unauthenticated), (cache.Hits, cache.WatchFailure?.Code));
        await Assert.ThrowsAsync<StoreException>(async () => await cache.GetAsync(Scripted.Key));
    }

    [Theory]
    [InlineData(ErrorCode.Unauthenticated, false, 1)]
    [InlineData(ErrorCode.Forbidden, false, 1)]
    [InlineData(ErrorCode.Unauthenticated, true, 3)]
    public async Task KeepAlives_EndAtARefusal_ButNotAtAFailureOfTheProvider(ErrorCode code, bool isTransient, int expectedCalls)
    {
        var (time, failure) = (new FakeTimeProvider(), new StoreException(code, "refused", isTransient));
        var loop = new KeepAliveLoop(
            time, TimeSpan.FromDays(1), time.GetTimestamp(), (_, _) => Interlocked.Increment(ref _calls) < 3 ? throw failure : new(false));

        loop.Start(time.GetTimestamp() - (12 * 3600 * time.TimestampFrequency));
        await Until.TrueAsync("the loop reports the loss", () =>
        {
            time.Advance(TimeSpan.FromMilliseconds(100));
            return loop.Lost.IsCancellationRequested;
        });

        Assert.Equal((expectedCalls, isTransient ? null : failure), (_calls, loop.Refusal));
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public async Task Token_NeverFollowsARedirect(bool isRedirectingForced, int followed)
    {
        await using var other = ScriptedServer.Answering(ScriptedReply.Value("v"));
        await using var server = ScriptedServer.Answering(ScriptedReply.Of(307, "", ("Location", $"{other.Address}v1/kv/a")), ScriptedReply.Value("v"));
        using var store = Scripted.Connect([server.Address], options =>
            (options.Token, options.ConfigureHandler) = ("secret", handler => handler.AllowAutoRedirect |= isRedirectingForced));

        await store.GetAsync(Scripted.Key);

        Assert.Equal(Enumerable.Repeat<string?>(null, followed), TokensOf(other));
    }

    [Theory]
    [InlineData(" ", "is empty")]
    [InlineData("Bearer secret", "give the token alone")]
    [InlineData("secret\r\nX-Other: 1", "line break")]
    public void Options_RefuseAMalformedToken_WithoutShowingIt(string token, string reason)
    {
        var error = Assert.Single(new StoreClientOptions { Endpoints = [new Uri("https://a")], Token = token }.FindErrors());

        Assert.Contains(reason, error, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", error, StringComparison.Ordinal);
    }

    [Theory, InlineData("token"), InlineData("provider"), InlineData("authorization"), InlineData("Cookie")]
    public void Options_RefuseACredential_ForPlainHttpToAnotherMachine(string kind)
    {
        var options = StoreClientOptions.For("https://dc1.example", "http://localhost:5101", "http://[::1]:5101");
        options.Token = kind == "token" ? "secret" : null;
        options.TokenProvider = kind == "provider" ? static _ => new("secret") : null;
        options.Headers[kind] = "secret";
        Assert.Empty(options.FindErrors());

        options.Endpoints.Add(new Uri("http://dc2.example"));
        Assert.Contains("http://dc2.example unencrypted", Assert.Single(options.FindErrors()), StringComparison.Ordinal);

        Assert.Empty(new Connections.StoreConnectionString("http://dc3.example;AllowInsecureHttp=true").Apply(options).FindErrors());
    }

    [Fact]
    public void Options_RefuseConflictingCredentials()
    {
        using var authority = new TestAuthority();
        using var keyless = System.Security.Cryptography.X509Certificates.X509Certificate2.CreateFromPem(authority.Pem);
        var options = StoreClientOptions.For("https://a");
        (options.Token, options.TokenProvider, options.Headers["authorization"], options.ClientCertificate) = ("a", _ => new("b"), "Basic c", keyless);

        Assert.Equal(3, options.FindErrors().Count);
    }

    private static string? TokenOf(ScriptedRequest request) => request.Headers.GetValueOrDefault("Authorization")?["Bearer ".Length..];

    private static IEnumerable<string?> TokensOf(ScriptedServer server) => server.Requests.Select(TokenOf);

    private static ScriptedReply Stream(params string[] lines) =>
        ScriptedReply.Of(200, string.Join('\n', lines) + "\n", ("Content-Type", "application/x-ndjson"));

    private static async Task<List<WatchEventKind>> TakeAsync(HttpStore store, int count)
    {
        using var guard = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        return await store.WatchAsync(Watch, guard.Token).Select(each => each.Kind).Take(count).ToListAsync(guard.Token);
    }

    private HttpStore Connect(ScriptedServer server, Func<CancellationToken, ValueTask<string>>? provider = null) =>
        Scripted.Connect([server.Address], options => options.TokenProvider = provider ?? (_ => new($"token{Interlocked.Increment(ref _calls)}")));
}
