namespace OrleansStore.Http.Tests.Access;

[Trait("Category", "Integration")]
public sealed class BucketRouteTests(AccessFixture store) : IClassFixture<AccessFixture>
{
    [Fact]
    public async Task BucketOfAWrite_IsAcceptedInItsKeyspace_AndInNoOther()
    {
        const string Keyspace = "/v1/keyspaces/numbered";
        await store.AdministerAsync("PUT", Keyspace, """{"buckets":1}""");
        var bucket = (await store.AdministerAsync("PUT", $"{Keyspace}/kv/a", "1")).Member("bucket");

        Assert.Equal("numbered", (await store.AdministerAsync("GET", $"{Keyspace}/buckets/{bucket}")).Member("keyspace"));
        await store.AdministerAsync("POST", $"{Keyspace}/buckets/{bucket}/snapshot");
        await store.AdministerAsync("POST", $"{Keyspace}/buckets/{bucket}/transfer?to={store.Names[0]}");
        (await store.Host.GetAsync($"/v1/buckets/{bucket}", store.Root)).AssertProblem(404, "not-found");
        (await store.Host.GetAsync($"{Keyspace}/buckets/{1L << 32}", store.Root)).AssertProblem(404, "not-found");
    }
}
