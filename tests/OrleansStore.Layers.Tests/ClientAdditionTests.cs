namespace OrleansStore.Layers.Tests;

/// <summary>Members of the client that the layers need, or that new users looked for.</summary>
[Trait("Category", "Quick")]
public sealed class ClientAdditionTests(LayerStore fixture) : IClassFixture<LayerStore>
{
    private readonly IStore _store = fixture.NewView();

    [Fact]
    public async Task IsMetBy_AgreesWithTheStore()
    {
        await _store.PutTextAsync("a", "1");
        var first = await _store.GetAsync("a");
        WriteCondition[] conditions =
        [
            WriteCondition.NotExists, WriteCondition.Unchanged(first), WriteCondition.Unchanged(first), WriteCondition.ValueIs("1"),
            WriteCondition.ValueIs("2"), WriteCondition.Exists, WriteCondition.None,
        ];

        foreach (var (condition, expected) in conditions.Zip([false, true, false, false, true, true, true]))
        {
            Assert.Equal(expected, condition.IsMetBy(await _store.GetAsync("a")));
            Assert.Equal(expected, await _store.PutAsync(StoreKey.FromText("a"), "2"u8.ToArray(), condition) is WriteOutcome.Applied);
        }
    }

    [Fact]
    public async Task Lost_IsCancelled_WhenALockIsReleased()
    {
        await using var held = await _store.AcquireLockAsync("lock");
        var lost = held.Lost;
        Assert.False(lost.IsCancellationRequested);

        await held.ReleaseAsync();

        Assert.True(lost.IsCancellationRequested);
    }

    [Fact]
    public Task Namespace_CannotCreateAKeyspace() => Assert.ThrowsAsync<NotSupportedException>(async () => await _store.CreateKeyspaceAsync("other"));
}
