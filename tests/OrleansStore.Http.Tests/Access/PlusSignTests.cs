namespace OrleansStore.Http.Tests.Access;

/// <summary>Python and JavaScript write a space in a query as a plus sign. In the targets, @ stands for a prefix of the test's own.</summary>
[Trait("Category", "Integration")]
public sealed class PlusSignTests(AccessFixture store) : IClassFixture<AccessFixture>
{
    private readonly string _own = $"plus{Guid.NewGuid():N}/";

    [Theory]
    [InlineData("kv", "GET", "kv?prefix=@a+b%2F")]
    [InlineData("kv", "GET", "kv?prefix=@a+b&consistency=eventual")]
    [InlineData("kv", "GET", "kv?start=@a+a")]
    [InlineData("kv", "GET", "count?prefix=@&end=@a+a")]
    [InlineData("kv", "DELETE", "kv?prefix=@a+b/")]
    [InlineData("kv", "DELETE", "keyspaces/default/kv?prefix=@a+b/")]
    [InlineData("kv", "GET", "watch?key=@a+b/1&wait=1ms")]
    [InlineData("files", "GET", "watch?prefix=@a+b&files=true&wait=1ms")]
    [InlineData("files", "GET", "files?prefix=@a+b/")]
    [InlineData("files", "DELETE", "files?prefix=@a+b/")]
    [InlineData("files", "POST", "files/@c?move-from=@a+b/1")]
    [InlineData("files", "POST", "files/@c?copy-from=@a+b/1")]
    [InlineData("locks", "GET", "locks?prefix=@a+b")]
    [InlineData("uploads", "GET", "uploads?prefix=@a+b")]
    public async Task BarePlus_IsRefused_OnlyIfANameHasASpaceThere(string kind, string method, string target)
    {
        await CreateAsync(kind, "a+b/1");
        await store.AdministerAsync(method, PathOf(target));
        await CreateAsync(kind, "a%20b/1");

        var refusal = await store.Host.SendAsync(method, PathOf(target), null, store.Root);

        Assert.Matches("%20.*%2B", refusal.AssertProblem(400, "bad-request").Member("detail"));
        await store.AdministerAsync(method, PathOf(target.Replace("+", "%20", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Deletion_IsRefused_OnlyForKeysThatTheCallerMayRead()
    {
        var user = await store.CreateUserAsync($$"""{"rules":[{"prefix":"{{_own}}a+b/","rights":["write"]},{"prefix":"{{_own}}a b/2","rights":["read"]}]}""");
        await Task.WhenAll(CreateAsync("kv", "a+b/1"), CreateAsync("kv", "a%20b/1"));
        Assert.Equal("1", (await store.Host.SendAsync("DELETE", PathOf("kv?prefix=@a+b/"), null, user.Header)).Member("deleted"));

        await Task.WhenAll(CreateAsync("kv", "a+b/1"), CreateAsync("kv", "a%20b/2"));

        Assert.Equal(400, (await store.Host.SendAsync("DELETE", PathOf("kv?prefix=@a+b/"), null, user.Header)).Status);
        Assert.Equal("1", (await store.Host.SendAsync("DELETE", PathOf("kv?prefix=@a%2Bb/"), null, user.Header)).Member("deleted"));
    }

    [Fact]
    public async Task ListOfDeletedFiles_IsCheckedAgainstDeletedFiles()
    {
        await CreateAsync("files", "a%20b");
        await store.AdministerAsync("DELETE", PathOf("files/@a%20b"));

        Assert.Equal(200, (await store.Host.GetAsync(PathOf("files?prefix=@a+b"), store.Root)).Status);
        Assert.Equal(400, (await store.Host.GetAsync(PathOf("files?prefix=@a+b&deleted=true"), store.Root)).Status);
    }

    private string PathOf(string target) => "/v1/" + target.Replace("@", _own, StringComparison.Ordinal);

    private async Task CreateAsync(string kind, string name) => await (kind switch
    {
        "uploads" => store.AdministerAsync("POST", "/v1/uploads", $$"""{"path":"{{_own}}{{name}}"}"""),
        "locks" => store.AdministerAsync("POST", PathOf($"locks/@{name}"), """{"ttl":"10m"}"""),
        _ => store.AdministerAsync("PUT", PathOf($"{kind}/@{name}"), "1"),
    });
}
