namespace OrleansStore.Client.Tests;

/// <summary>Overloads pass their cancellation token on, and do not capture calls that were written before they existed.</summary>
[Trait("Category", "Integration")]
public sealed class OverloadTests(StoreFixture real) : IDisposable, IClassFixture<StoreFixture>
{
    private readonly HttpStore _store = real.Connect();
    private readonly string _text = TestKeys.Unique() + "overloaded";

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task TokenInPlaceOfOptions_CancelsTheCall()
    {
        var (key, typed, token) = (StoreKey.FromText(_text), _store.AsJson<int>(), new CancellationToken(canceled: true));
        Func<Task>[] calls =
        [
            async () => await _store.GetAsync(_text, token),
            async () => await _store.GetAsync(key, token),
            async () => await _store.GetTextAsync(_text, token),
            async () => await _store.GetManyAsync([_text], token),
            async () => await _store.PutAsync(_text, "v", token),
            async () => await _store.PutAsync(key, "v", WriteCondition.NotExists, token),
            async () => await _store.PutAsync(key, new byte[1], token),
            async () => await _store.PutTextAsync(_text, "v", token),
            async () => await _store.DeleteAsync(_text, token),
            async () => await _store.IncrementAsync(_text, token),
            async () => await _store.IncrementAsync(key, 2, token),
            async () => await _store.DeletePrefixAsync(_text, token),
            async () => await _store.ScanAsync(_text, token).ToListAsync(),
            async () => await _store.GetOutcomeAsync(_text, RequestId.ForKey("x"), token),
            async () => await _store.Transact().Delete(_text).CommitAsync(token),
            async () => await _store.TransactAsync(tx => tx.GetAsync(_text), token),
            async () => await _store.ListKeyspacesAsync(token),
            async () => await typed.GetAsync(_text, token),
            async () => await typed.PutAsync(_text, 1, token),
            async () => await typed.UpdateAsync(_text, _ => 1, token),
        ];

        foreach (var call in calls)
        {
            await Assert.ThrowsAnyAsync<OperationCanceledException>(call);
        }
    }

    [Fact]
    public async Task DefaultNullAndNew_StillMeanWhatTheyMeant()
    {
        var (key, timeout) = (StoreKey.FromText(_text), TimeSpan.FromSeconds(20));

        Assert.Equal(0, (await _store.IncrementAsync(_text, default).ThrowIfNotApplied()).Number);
        Assert.Equal(0, (await _store.IncrementAsync(key, default).ThrowIfNotApplied()).Number);
        Assert.IsType<WriteOutcome.PreconditionFailed>(await _store.IncrementAsync(_text, -1, default));
        await _store.PutAsync(_text, "1", default, new() { Timeout = timeout }).ThrowIfNotApplied();
        await _store.PutAsync(key, "1", default, new() { Timeout = timeout }).ThrowIfNotApplied();
        Assert.NotNull(await _store.GetAsync(_text, default));
        Assert.NotNull(await _store.GetAsync(_text, null));
        Assert.NotNull(await _store.GetAsync(_text, new() { Timeout = timeout }));
        Assert.NotNull(await _store.GetTextAsync(_text, new() { Timeout = timeout }));
        Assert.NotNull(await _store.AsJson<int>().GetAsync(_text, new() { Timeout = timeout }));
        Assert.NotNull(await _store.TransactAsync(tx => tx.GetAsync(_text), new() { Timeout = timeout }));
        Assert.Equal(1, (await _store.DeletePrefixAsync(_text, new() { IsDryRun = true })).Count);
        Assert.Empty(Operation.Put(key, null).ContentType);
        Assert.True(Guard.ValueEquals(key, default).Value.IsEmpty);
        Assert.True(WriteCondition.ValueIs(null).IsGiven);
        Assert.Equal("key", Assert.Throws<ArgumentException>(() => Guard.Exists(default)).ParamName);
    }
}
