using OrleansStore.Etcd.Tests.Support;

namespace OrleansStore.Etcd.Tests;

[Trait("Category", "Integration")]
public sealed class FollowerTests(ReplicatedEtcdFixture store) : IClassFixture<ReplicatedEtcdFixture>
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task SerializableRead_SeesTheWritesOfItsConnection(int datacenter)
    {
        var front = await store.ServeAsync(EtcdFixture.OptionsFor("etcd"), datacenter: datacenter);
        using var etcd = new Connection(new Uri(front.Urls.First()), $"{store.NewName()}/");

        for (var count = 1; count <= 10; count++)
        {
            await etcd.Keys.PutAsync(new() { Key = etcd.Key($"{count}") });

            Assert.Equal(count, (await etcd.Keys.RangeAsync(new() { Key = etcd.Start, RangeEnd = etcd.End, Serializable = true })).Count);
        }
    }
}
