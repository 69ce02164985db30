using System.Collections.Concurrent;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Requests;
using OrleansStore.Grains.Tests.Harness;
using OrleansStore.Service.Status;

namespace OrleansStore.Grains.Tests.Calls;

/// <summary>Batches of puts and gets through grains.</summary>
[Collection(SharedClustersCollection.Name), Trait("Category", "Integration")]
public sealed class BatchTests(SharedClusters shared)
{
    private readonly ConcurrentQueue<string> _calls = new();
    private readonly string _keyspace = $"batch-{Guid.NewGuid():N}";

    [Theory, InlineData(2, 4), InlineData(null, 64)]
    public async Task Batch_TakesFewCalls_AndEachPutHasItsRevision(int? buckets, int putCalls)
    {
        var (store, keys) = (await CreateAsync(buckets), Keys(400));

        var outcomes = await store.PutManyAsync(Puts(keys));
        var items = await store.GetManyAsync([.. keys, "missing"]);

        Assert.Equal([.. keys, null], items.Select(static item => item?.GetText()));
        Assert.Equal(outcomes.Select(static each => each.ThrowIfNotApplied().Revision), items[..^1].Select(static item => item!.Revision));
        Assert.InRange(_calls.Count, 1, 2 * (1 + putCalls + 2));
        Assert.Equal(OutcomeStatus.Applied, (await store.GetOutcomeAsync(keys[^1], outcomes[^1].RequestId)).Status);
    }

    [Fact]
    public async Task ClusterClient_ReadsMoreValuesThanFitIntoOneAnswer()
    {
        await CreateAsync(buckets: 2);
        var (store, keys) = (shared.Clusters.Client(0).InKeyspace(_keyspace), Keys(20));

        await store.PutManyAsync(keys.Select(static (key, i) => Operation.Put(key, new byte[i * 20_000]))).ThrowIfNotApplied();

        Assert.Equal(keys.Select(static (_, i) => i * 20_000), (await store.GetManyAsync(keys)).Select(static item => item!.Value.Length));
    }

    [Fact]
    public async Task PutThatFails_DoesNotStopTheOthersOfItsGroup()
    {
        var (store, keys) = (await CreateAsync(buckets: 1), Keys(20));
        await store.PutTextAsync(keys[7], "old").ThrowIfNotApplied();
        var lease = await store.MakeLeaseAsync(TimeSpan.FromMinutes(1));
        await store.RevokeLeaseAsync(lease);

        var outcomes = await store.PutManyAsync(Puts(keys[..10]), new() { OnlyIfAbsent = true });
        var refused = await Assert.ThrowsAsync<PutManyException>(async () =>
            await store.PutManyAsync([Operation.Put("leased", "1", owner: new RecordOwner(RecordOwnerKind.Lease, lease.Value)), .. Puts(keys[10..])]));

        Assert.Equal([7], outcomes.Index().Where(static each => each.Item is WriteOutcome.PreconditionFailed).Select(static each => each.Index));
        Assert.Equal([ErrorCode.LeaseEnded, .. new ErrorCode?[10]], refused.Results.Select(static result => result.Error?.Code));
        Assert.Equal([.. keys[..7], "old", .. keys[8..]], (await store.GetManyAsync(keys)).Select(static item => item?.GetText()));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task GroupThatASplitDivides_IsAppliedOnce(bool isAppliedFirst)
    {
        var (keys, isFirst) = (Keys(80).Where(static key => KeyPlacement.BucketOf(StoreKey.FromText(key).Bytes.Span, 2) == 0).ToArray(), true);
        var splits = shared.Clusters.Engine(0).Datacenter.Splits;
        var store = await CreateAsync(buckets: 2, (request, send) =>
            request is PutGroup && isFirst ? new ValueTask<RouterAnswer<WriteResult>>(LoseAsync(send)) : send());

        var outcomes = await store.PutManyAsync(Puts(keys));

        Assert.Equal(4, splits.Describe(_keyspace).Buckets);
        Assert.All(outcomes, static outcome => Assert.Equal([OperationOutcome.Created], outcome.ThrowIfNotApplied().Operations.ToArray()));
        Assert.Equal(outcomes.Select(static each => each.ThrowIfNotApplied().Revision), (await store.GetManyAsync(keys)).Select(static item => item!.Revision));
        Assert.Equal(!isAppliedFirst, _calls.Contains(nameof(IStoreRouter.WriteAsync)));

        async Task<RouterAnswer<WriteResult>> LoseAsync(Func<object> send)
        {
            isFirst = false;
            if (isAppliedFirst)
            {
                Assert.Equal(WriteStatus.Applied, (await (ValueTask<RouterAnswer<WriteResult>>)send()).Result?.Status);
            }

            await splits.SplitAsync(_keyspace, 4, isDryRun: false, CancellationToken.None);
            await Until.TrueAsync("the bucket has split", () => splits.Describe(_keyspace).Buckets == 4);
            throw new TimeoutException();
        }
    }

    private static string[] Keys(int count) => [.. Enumerable.Range(0, count).Select(static number => $"key{number}")];

    private static IEnumerable<Operation> Puts(string[] keys) => keys.Select(static key => Operation.Put(key, key));

    /// <param name="buckets">The buckets of the new keyspace; null for a growing one.</param>
    /// <param name="intercept">Gets the envelope of each call, or null if it has none, and the function that sends the call.</param>
    private async Task<IStore> CreateAsync(int? buckets, Func<object?, Func<object>, object>? intercept = null)
    {
        await shared.Clusters.Engine(0).Store.PutKeyspaceAsync(new KeyspaceWish(_keyspace) { Buckets = buckets }, CancellationToken.None);
        await shared.Clusters.InSilo(0).InKeyspace(_keyspace).PutTextAsync("ready", "1").ThrowIfNotApplied();
        var real = shared.Clusters.Service<IStoreRouter>(0).InKeyspace(_keyspace);
        var router = (IStoreRouter)WriteWindowTests.Fake(typeof(IStoreRouter), (method, arguments) =>
        {
            if (!method.IsSpecialName)
            {
                _calls.Enqueue(method.Name);
            }

            return intercept is null ? Send() : intercept(method.IsGenericMethod ? arguments[0] : null, Send);

            object Send() => method.Invoke(real, arguments)!;
        });
        var timeout = TimeSpan.FromSeconds(50);
        return new GrainStore(router, new GrainStoreOptions { Timeout = timeout, AttemptTimeout = timeout / 2 }, TimeProvider.System);
    }
}
