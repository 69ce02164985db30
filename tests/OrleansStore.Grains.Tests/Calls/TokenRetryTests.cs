using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Tests.Calls;

/// <summary>Which refusals of access the client retries, and with which token.</summary>
[Trait("Category", "Unit")]
public sealed class TokenRetryTests
{
    private static readonly WriteResult Applied = new(WriteStatus.Applied, new Revision(1));

    private int _fetches;

    [Theory, InlineData(ErrorCode.Unauthenticated), InlineData(ErrorCode.Forbidden)]
    public async Task Refusal_IsNotRetried_WithAFixedToken(ErrorCode code)
    {
        var router = new ScriptedRouter(() => Refusal<WriteResult>(code));
        var store = new GrainStore(router, new GrainStoreOptions { Token = "fixed\n" }, new SteppedTime());

        var failure = await Assert.ThrowsAsync<StoreException>(async () => await store.PutTextAsync("a", "1"));

        Assert.Equal((code, "why", false, 1), (failure.Code, failure.Message, failure.IsTransient, router.Calls));
        Assert.Equal(["fixed"], router.Tokens);
    }

    [Fact]
    public async Task RefusedToken_IsRenewed_AndTheWriteKeepsItsId()
    {
        var router = new ScriptedRouter(() => Refusal<WriteResult>(ErrorCode.Unauthenticated), () => Applied);

        (await WithProvider(router).PutTextAsync("a", "1")).ThrowIfNotApplied();

        Assert.Equal(["t1", "t2"], router.Tokens);
        Assert.Equal([router.Ids[0], router.Ids[0]], router.Ids);
    }

    [Theory, InlineData(ErrorCode.Unauthenticated, 2), InlineData(ErrorCode.Forbidden, 1)]
    public async Task ProviderOfRefusedTokens_EndsACallAndAWatch(ErrorCode code, int attempts)
    {
        var watches = 0;
        var router = new ScriptedRouter(() => Refusal<ReadResult>(code))
        {
            Watch = (_, _) => Enumerable.Repeat(Refusal<WatchEvent>(code), ++watches).ToAsyncEnumerable(),
        };

        var read = await Assert.ThrowsAsync<StoreException>(async () => await WithProvider(router).GetTextAsync("a"));
        var watch = await Assert.ThrowsAsync<StoreException>(async () => await WithProvider(router).WatchAsync(WatchRequest.ForKey("a")).FirstAsync());

        Assert.Equal((code, attempts, code, attempts), (read.Code, router.Calls, watch.Code, watches));
        Assert.False(read.IsTransient || watch.IsTransient);
    }

    [Fact]
    public async Task FailedProvider_FailsAWrite_ThatWasNeverSent()
    {
        var router = new ScriptedRouter(() => Applied);
        var store = new GrainStore(router, new GrainStoreOptions { TokenProvider = _ => throw new IOException("no file") }, TimeProvider.System);

        var failure = await Assert.ThrowsAsync<StoreException>(async () => await store.PutTextAsync("a", "1"));

        Assert.Equal((ErrorCode.Unauthenticated, true, 0), (failure.Code, failure.IsTransient, router.Calls));
        Assert.Contains("no file", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ProviderThatHangs_DoesNotHoldACallBeyondItsTimeout()
    {
        var (time, never) = (new SteppedTime(), new TaskCompletionSource<string>());
        var store = new GrainStore(new ScriptedRouter(() => Applied), new GrainStoreOptions { TokenProvider = _ => new(never.Task) }, time);

        var failure = await Assert.ThrowsAsync<StoreException>(async () => await store.PutTextAsync("a", "1"));

        Assert.Equal((ErrorCode.Unauthenticated, true), (failure.Code, failure.IsTransient));
        Assert.InRange(time.Elapsed.TotalSeconds, 4, 5);
    }

    [Fact]
    public async Task AccessStale_IsRetriedUntilTheTimeout_AndThenKeepsItsCode()
    {
        var router = new ScriptedRouter(() => Stale(new WriteResult(WriteStatus.Unavailable, Revision.None)))
        {
            Watch = (_, _) => new[] { Stale(new WatchEvent(WatchEventKind.Unavailable)) }.ToAsyncEnumerable(),
        };
        var store = new GrainStore(router, new GrainStoreOptions(), new SteppedTime());

        var write = await Assert.ThrowsAsync<StoreException>(async () => await store.PutTextAsync("a", "1"));
        var watch = await Assert.ThrowsAsync<StoreException>(async () => await store.WatchAsync(WatchRequest.ForKey("a")).FirstAsync());

        Assert.Equal((ErrorCode.AccessStale, "why", true), (write.Code, write.Message, write.IsTransient));
        Assert.Equal((ErrorCode.AccessStale, true), (watch.Code, watch.IsTransient));
        Assert.InRange(router.Calls, 2, 30);

        static RouterAnswer<T> Stale<T>(T result)
            where T : class => new() { Result = result, TransientError = ErrorCode.AccessStale, Detail = "why" };
    }

    [Fact]
    public void InvalidToken_IsReported_WithoutItsText()
    {
        var error = Assert.Single(new GrainStoreOptions { Token = "Bearer secret" }.FindErrors());

        Assert.DoesNotContain("secret", error, StringComparison.Ordinal);
    }

    private static RouterAnswer<T> Refusal<T>(ErrorCode code)
        where T : class => new() { Refusal = code, Detail = "why" };

    private GrainStore WithProvider(ScriptedRouter router) =>
        new(router, new GrainStoreOptions { TokenProvider = _ => new($"t{++_fetches}"), Timeout = CallOptions.MaxTimeout }, TimeProvider.System);
}
