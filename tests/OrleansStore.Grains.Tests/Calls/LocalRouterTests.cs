using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Hosting;
using OrleansStore.Grains.Routing;

namespace OrleansStore.Grains.Tests.Calls;

/// <summary>What a silo says to callers whom its store does not serve.</summary>
[Trait("Category", "Unit")]
public sealed class LocalRouterTests
{
    [Fact]
    public async Task ASiloWhoseStoreHasNotStarted_SaysSo_AndThrowsNothingThatWouldNotArrive()
    {
        var engine = new StoreEngine(Options.Create(new OrleansStoreOptions()), null!, null!, null!, null!, null!, NullLoggerFactory.Instance);
        var router = new LocalRouter(engine);
        var (key, time) = (StoreKey.FromText("a"), TimeSpan.FromSeconds(1));

        Assert.Equal(ReadStatus.Unavailable, (await router.ReadAsync(key, ReadConsistency.Linearizable, time)).Result?.Status);
        Assert.Equal(WriteStatus.Unavailable, (await router.WriteAsync(Transaction.Of(Operation.Delete(key)), default, time)).Result?.Status);
        Assert.Equal(
            ReadStatus.Unavailable,
            (await router.ScanAsync(new ScanRequest(NamespaceId.Default, default, default, default, 10, includeValues: true), time)).Result?.Status);
        Assert.Equal(OutcomeStatus.Unavailable, (await router.GetOutcomeAsync(key, default, null, time)).Result?.Status);
    }

    [Fact]
    public async Task Caller_TravelsWithGrainCalls_AndEndsWithTheMethodThatSetIt()
    {
        await CallAsync();

        Assert.Null(StoreCaller.Current.Identity!.Name);

        static async Task CallAsync()
        {
            StoreCaller.Set("alice", "Bearer");
            await Task.Yield();
            var identity = StoreCaller.Current.Identity!;
            Assert.Equal(("alice", "Bearer", true), (identity.Name, identity.AuthenticationType, identity.IsAuthenticated));
        }
    }

    [Fact]
    public void CallerThatNoDatacenterWouldPassOn_IsRefused()
    {
        Assert.Throws<ArgumentException>(() => StoreCaller.Set(string.Empty, "Bearer"));
        Assert.Throws<ArgumentException>(() => StoreCaller.Set(new string('ä', 513), "Bearer"));
        Assert.Throws<ArgumentException>(() => StoreCaller.Set("alice", new string('x', 257)));
    }
}
