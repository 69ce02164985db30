namespace OrleansStore.Client.Tests;

/// <summary>Transactions that read, compute and write: their limits, and answers that are lost.</summary>
public sealed class TransactTests(StoreFixture real) : IDisposable, IClassFixture<StoreFixture>
{
    private readonly HttpStore _store = real.Connect();
    private readonly string _id = TestKeys.Unique();

    public void Dispose() => _store.Dispose();

    [Fact, Trait("Category", "Slow")]
    public async Task Transact_SaysSo_WhenOthersAreAlwaysFaster()
    {
        var rounds = 0;
        var e = await Assert.ThrowsAsync<StoreException>(async () => await _store.TransactAsync(async tx =>
        {
            rounds++;
            await tx.GetAsync("contended");
            await _store.PutAsync("contended", $"{rounds}").ThrowIfNotApplied();
            tx.Put("never", "x");
        }));
        Assert.Equal((ErrorCode.Throttled, true, TransactExtensions.MaxRounds), (e.Code, e.IsTransient, rounds));
        Assert.Null(await _store.GetAsync("never"));
    }

    [Fact]
    public async Task Round_IsRefusedAtOnce_PastItsLimits()
    {
        await _store.TransactAsync(async tx =>
        {
            for (var i = 0; i < StoreLimits.MaxOperations; i++)
            {
                await tx.GetAsync($"{{{_id}}}{i}");
                tx.Put($"{{{_id}}}{i}", "x");
            }

            tx.Delete($"{{{_id}}}0");
            Assert.Contains("writes at most 128", Assert.Throws<ArgumentException>(() => tx.Put(_id, "x")).Message, StringComparison.Ordinal);
            Assert.Contains(
                "compares at most 128", (await Assert.ThrowsAsync<ArgumentException>(async () => await tx.GetAsync(_id))).Message, StringComparison.Ordinal);
        });

        Assert.Equal(StoreLimits.MaxOperations - 1, await _store.TransactAsync(async tx => (await tx.ListAsync($"{{{_id}}}")).Length));
    }

    [Fact]
    public async Task List_IsRefused_WhereItWouldBeIncomplete()
    {
        for (var i = 0; i < 3; i++)
        {
            (await _store.PutAsync($"{{{_id}}}{i}", new byte[StoreLimits.DefaultMaxValueBytes])).ThrowIfNotApplied();
        }

        Assert.Equal(ErrorCode.RangeTooLarge, await RefusalOfAsync($"{{{_id}}}"));
        Assert.Equal(ErrorCode.CrossBucket, await RefusalOfAsync(_id));

        async Task<ErrorCode> RefusalOfAsync(string prefix) =>
            (await Assert.ThrowsAsync<StoreException>(async () => await _store.TransactAsync(tx => tx.ListAsync(prefix)))).Code;
    }

    // A session reads nearby, and no commit would notice that the only read of a round was old.
    [Fact]
    public async Task Read_IsLinearizable_InASession()
    {
        List<ReadConsistency?> asked = [];
        var session = new FaultyStore(_store) { OnGet = options => asked.Add(options?.Consistency) }.StartSession();

        await session.TransactAsync(tx => tx.GetAsync(_id));
        await session.GetAsync(_id);

        Assert.Equal([ReadConsistency.Linearizable, ReadConsistency.Linearizable, ReadConsistency.Eventual], asked);
    }

    [Theory]
    [InlineData(1, "return"), InlineData(1, "throw"), InlineData(1, "store"), InlineData(1, "cancel"), InlineData(1, "move")]
    [InlineData(3, "return"), InlineData(3, "throw"), InlineData(3, "store")]
    public async Task Function_RunsAgain_WhateverItMakesOfAStaleReplica(int reads, string reaction)
    {
        await _store.PutAsync(_id + 0, "current").ThrowIfNotApplied();
        var (lagging, rounds) = (new FaultyStore(_store) { IsStale = static options => options is { PrefersNearby: true } }, 0);

        var seen = await lagging.TransactAsync(async tx =>
        {
            rounds++;
            var items = await Task.WhenAll(Enumerable.Range(0, reads).Select(i => tx.GetAsync(_id + i).AsTask()));
            if (items[0] is null && reaction == "move")
            {
                tx.MoveFile($"{_id}/missing", $"{_id}/target");
            }

            return items[0]?.GetText() ?? reaction switch
            {
                "throw" => throw new InvalidDataException(),
                "store" => throw new StoreException(ErrorCode.NotFound, "The record is missing."),
                "cancel" => throw new OperationCanceledException(),
                _ => "stale",
            };
        });

        Assert.Equal(("current", 2), (seen, rounds));
    }

    [Fact]
    public async Task Updates_AllSucceed_WhenMoreCallersThanRoundsShareAKey()
    {
        const int callers = 2 * TransactExtensions.MaxRounds;
        var counter = _store.AsJson<int>();

        await Task.WhenAll(Enumerable.Range(0, callers).Select(_ => counter.UpdateAsync(_id, static item => (item?.Value ?? 0) + 1).AsTask()));

        Assert.Equal(callers, (await counter.GetAsync(_id))!.Value);
    }

    [Fact]
    public async Task Read_WithoutAnAnswer_IsNoUnknownOutcome()
    {
        var faulty = new FaultyStore(_store) { OnCommit = static (_, _) => throw new OutcomeUnknownException(RequestId.ForKey("lost")) };

        var failure = await Assert.ThrowsAsync<StoreException>(async () => await faulty.TransactAsync(tx => tx.ListAsync($"{{{_id}}}")));

        Assert.Equal((ErrorCode.Unavailable, true), (failure.Code, failure.IsTransient));
    }

    [Fact]
    public async Task FailureOfTheFunction_IsNotTrusted_WhereItsReadsCannotBeConfirmed()
    {
        var faulty = new FaultyStore(_store) { OnCommit = static (_, _) => throw new StoreException(ErrorCode.Unavailable, "No majority.", isTransient: true) };

        var failure = await Assert.ThrowsAsync<StoreException>(async () => await faulty.TransactAsync(async tx =>
        {
            await tx.GetAsync(_id + "a");
            await tx.GetAsync(_id + "b");
            throw new InvalidDataException("They differ.");
        }));

        Assert.True(failure.IsTransient);
        Assert.IsType<InvalidDataException>(failure.InnerException);
    }
}
