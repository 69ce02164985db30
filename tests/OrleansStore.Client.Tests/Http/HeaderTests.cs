namespace OrleansStore.Client.Tests.Http;

/// <summary>What a proxy in front of the store asks for.</summary>
[Trait("Category", "Integration")]
public sealed class HeaderTests
{
    [Fact]
    public async Task Headers_GoWithEveryRequest_AndReplaceNone()
    {
        await using var server = new ScriptedServer(request => request.Method == "GET" ? ScriptedReply.Value("v") : ScriptedReply.Put(1));
        var options = StoreClientOptions.For(server.Address.ToString());
        options.LearnsEndpoints = false;
        options.Headers["Authorization"] = "Bearer secret";
        options.Headers["OrleansStore-Timeout"] = "1";
        using var store = new HttpStore(options, new SteppedTime());

        await store.GetAsync("k");
        await store.PutAsync("k", "v").ThrowIfNotApplied();

        Assert.Equal(2, server.Requests.Count);
        Assert.All(server.Requests, request =>
        {
            Assert.Equal("Bearer secret", request.Headers["Authorization"]);
            Assert.NotEqual("1", request.Headers["OrleansStore-Timeout"]);
        });
    }

    [Fact]
    public async Task Store_IsMadeOfAnAddress()
    {
        await using var server = new ScriptedServer(_ => ScriptedReply.Value("v"));
        using var store = new HttpStore(server.Address.ToString());

        Assert.Equal("v", (await store.GetAsync("k"))!.GetText());
        Assert.Throws<ArgumentException>(() => new HttpStore("nowhere"));
    }
}
