using System.Text;
using OrleansStore.Client.Typed;

namespace OrleansStore.Client.Tests.Typed;

/// <summary>Updates take effect once, whatever becomes of their writes.</summary>
[Trait("Category", "Integration")]
public sealed class UpdateTests : IDisposable, IClassFixture<StoreFixture>
{
    private readonly HttpStore _real;
    private readonly FaultyStore _faulty;
    private readonly IStore<Counter> _counters;
    private readonly StoreKey _key = StoreKey.FromText(TestKeys.Unique() + "n");

    public UpdateTests(StoreFixture real)
    {
        _real = real.Connect();
        _faulty = new FaultyStore(_real);
        _counters = _faulty.As(TestJson.Default.Counter);
    }

    [Fact]
    public async Task Update_CreatesChangesAndDeletes()
    {
        var created = await _counters.UpdateAsync(_key, item => item is null ? new Counter(1) : throw new InvalidOperationException());
        var changed = await _counters.UpdateAsync(_key, item => new Counter(item!.Value.Count + 1));
        var read = await _counters.GetAsync(_key);
        var left = await _counters.UpdateAsync(_key, _ => Change<Counter>.None);
        var deleted = await _counters.UpdateAsync(_key, _ => Change<Counter>.Delete);
        var again = await _counters.UpdateAsync(_key, _ => Change<Counter>.Delete);

        Assert.Equal(new Counter(1), created?.Value);
        Assert.Equal(new Counter(2), read?.Value);
        Assert.Equal((read, read, null, null), (changed, left, deleted, again));
        Assert.Null(await _counters.GetAsync(_key));
    }

    [Fact]
    public async Task Update_BeginsAgain_WhenSomebodyElseWasFaster()
    {
        var rounds = 0;
        _faulty.OnCommit = async (_, _) =>
        {
            if (rounds == 1)
            {
                await _real.PutAsync(_key, Encoding.UTF8.GetBytes("""{"Count":10}"""));
            }

            return null;
        };

        var outcome = await _counters.UpdateAsync(_key, item =>
        {
            rounds++;
            return new Counter((item?.Value.Count ?? 0) + 1);
        });

        Assert.Equal(new Counter(11), outcome!.Value);
        Assert.Equal(2, rounds);
    }

    [Fact]
    public async Task Update_IsAppliedOnce_WhenTheAnswerToItsWriteWasLost()
    {
        _faulty.OnCommit = LoseTheAnswerAsync;

        var outcome = await _counters.UpdateAsync(_key, item => new Counter((item?.Value.Count ?? 0) + 1));

        Assert.Equal(outcome, await _counters.GetAsync(_key));
        Assert.Equal(1, (await _counters.GetAsync(_key))!.Value.Count);
    }

    [Fact]
    public async Task Update_BeginsAgain_WhenItsWriteWasLostAndSettledAsNever()
    {
        var lost = false;
        WriteOptions? late = null;
        Transaction? lateWrite = null;
        _faulty.OnCommit = (transaction, _) =>
        {
            if (lost)
            {
                return Task.FromResult<WriteOutcome?>(null);
            }

            lost = true;
            (late, lateWrite) = (new WriteOptions { IdempotencyKey = TestKeys.Unique() + "late" }, transaction);
            throw new OutcomeUnknownException(RequestId.ForKey(late.IdempotencyKey!));
        };

        var outcome = await _counters.UpdateAsync(_key, item => new Counter((item?.Value.Count ?? 0) + 1));
        var e = await Assert.ThrowsAsync<StoreException>(async () => await _real.CommitAsync(lateWrite!, late));

        Assert.Equal(1, outcome!.Value.Count);
        Assert.Equal(ErrorCode.RequestExpired, e.Code);
        Assert.Equal(1, (await _counters.GetAsync(_key))!.Value.Count);
    }

    [Theory]
    [InlineData("expired")]
    [InlineData("unavailable")]
    [InlineData("disposed of")]
    public async Task Update_EndsAsUnknown_WhenItCannotBeSettled(string reason)
    {
        _faulty.OnCommit = LoseTheAnswerAsync;
        _faulty.OnOutcome = _ => reason switch
        {
            "expired" => Task.FromResult<OutcomeResult?>(new OutcomeResult(OutcomeStatus.Expired)),
            "unavailable" => throw new StoreException(ErrorCode.Unavailable, "nobody", isTransient: true),
            _ => throw new ObjectDisposedException("store"),
        };

        var unknown = await Assert.ThrowsAsync<OutcomeUnknownException>(async () => await _counters.UpdateAsync(_key, _ => new Counter(1)));

        Assert.Equal(OutcomeStatus.Applied, (await _real.GetOutcomeAsync(unknown.Key, unknown.RequestId)).Status);
    }

    [Fact]
    public async Task Update_GivesUp_WhenOthersAreAlwaysFaster()
    {
        _faulty.OnCommit = (_, _) => Task.FromResult<WriteOutcome?>(new WriteOutcome.PreconditionFailed(RequestId.ForKey("x"), 0));

        var e = await Assert.ThrowsAsync<StoreException>(async () => await _counters.UpdateAsync(_key, _ => new Counter(1)));

        Assert.Equal((ErrorCode.Throttled, true), (e.Code, e.IsTransient));
    }

    // Each lost write costs a deadline: a hundred of them would keep the caller for minutes.
    [Fact]
    public async Task Update_GivesUpSoon_WhenItsWritesAreLost()
    {
        var writes = 0;
        _faulty.OnCommit = (_, _) =>
        {
            writes++;
            throw new OutcomeUnknownException(RequestId.ForKey(TestKeys.Unique() + "lost"));
        };

        var e = await Assert.ThrowsAsync<StoreException>(async () => await _counters.UpdateAsync(_key, _ => new Counter(1)));

        Assert.Equal((ErrorCode.Unavailable, true, UpdateLoop<Counter>.MaxLostWrites), (e.Code, e.IsTransient, writes));
        Assert.Null(await _counters.GetAsync(_key));
    }

    // A session reads nearby, and an update that changes nothing has no guard that would detect a stale read.
    [Fact]
    public async Task Update_ReadsLinearizably_InASession()
    {
        List<ReadConsistency?> requested = [];
        _faulty.OnGet = options => requested.Add(options?.Consistency);

        await _faulty.StartSession().As(TestJson.Default.Counter).UpdateAsync(_key, _ => Change<Counter>.None);

        Assert.Equal([ReadConsistency.Linearizable], requested);
    }

    [Fact]
    public async Task Update_KeepsTheMembersOfANewerProgram_AlsoInATransaction()
    {
        await _real.PutAsync(_key, """{"Count":1,"Owner":"ada"}"""u8.ToArray());

        await _counters.UpdateAsync(_key, item => new Counter(item!.Value.Count + 1));
        await _real.TransactAsync(async tx => await tx.AsJson<Counter>().UpdateAsync(_key, new Counter(3)));

        Assert.Equal("""{"Count":3,"Owner":"ada"}""", (await _real.GetAsync(_key))?.GetText());
    }

    [Fact]
    public async Task Condition_TakesAnItemThatWasRead()
    {
        await _counters.PutAsync(_key, new Counter(1), WriteCondition.Unchanged(await _counters.GetAsync(_key))).ThrowIfNotApplied();
        var read = await _counters.GetAsync(_key);
        await _counters.PutAsync(_key, new Counter(2), WriteCondition.Unchanged(read)).ThrowIfNotApplied();

        Assert.IsType<WriteOutcome.PreconditionFailed>(await _counters.PutAsync(_key, new Counter(3), WriteCondition.Unchanged(read)));
    }

    [Fact]
    public async Task TypedReads_Fail_WhenTheBytesAreNoSuchValue()
    {
        await _real.PutAsync(_key, "no json"u8.ToArray());

        await Assert.ThrowsAsync<FormatException>(async () => await _counters.GetAsync(_key));
        Assert.Throws<ArgumentException>(() => _counters.ScanAsync(new ScanOptions { IncludeValues = false }));
    }

    [Fact]
    public async Task TypedScan_ReturnsValues()
    {
        (await _counters.PutAsync(_key, new Counter(5), WriteCondition.NotExists)).ThrowIfNotApplied();
        List<StoreItem<Counter>> items = [];

        await foreach (var item in _counters.ScanAsync(new ScanOptions { Prefix = _key.Bytes }))
        {
            items.Add(item);
        }

        Assert.Equal(new Counter(5), Assert.Single(items).Value);
        Assert.Equal(new Counter(5), (await _real.AsJson<Counter>().GetAsync(_key))!.Value);
        Assert.Equal("application/json", (await _real.GetAsync(_key))!.ContentType);
        Assert.True((await _counters.DeleteAsync(_key)).ThrowIfNotApplied().HasChanged);
    }

    public void Dispose() => _real.Dispose();

    private async Task<WriteOutcome?> LoseTheAnswerAsync(Transaction transaction, WriteOptions? options) =>
        throw new OutcomeUnknownException((await _real.CommitAsync(transaction, options)).RequestId);
}
