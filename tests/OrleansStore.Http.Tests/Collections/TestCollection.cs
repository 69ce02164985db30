using System.Text.Json;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests.Collections;

/// <summary>A collection of users, as a caller of the HTTP API sees it.</summary>
internal sealed record TestCollection(TestHost Host, string Name)
{
    public const string Email = """{"members":[{"path":["Email"],"kind":"text"}],"unique":true,"ignoreCase":true}""";
    public const string Team = """{"members":[{"path":["Team"],"kind":"text"},{"path":["Age"],"kind":"number"}]}""";

    /// <summary>The start of all paths.</summary>
    public string Root { get; init; } = "/v1";

    public (string Name, string Value)[] Headers { get; init; } = [];

    public string Path => $"{Root}/collections/{Uri.EscapeDataString(Name)}";

    public static string User(string email, string team = "blue", int age = 30) => JsonSerializer.Serialize(new { Email = email, Team = team, Age = age });

    public static string[] IdsOf(TestReply page) => [.. Ok(page).Json["items"]!.AsArray().Select(static item => (string)item!["id"]!)];

    public static TestReply Ok(TestReply reply)
    {
        Assert.True(reply.Status < 300, reply.Text);
        return reply;
    }

    public string KeyOf(string id) => $"{Uri.EscapeDataString(Name).Replace("%2F", "/", StringComparison.Ordinal)}/%40doc/{id}";

    /// <summary>Returns the body of a put in a transaction or batch.</summary>
    public string PutOf(string id, string document) => JsonSerializer.Serialize(new { key = KeyOf(id), text = document });

    /// <summary>Creates the indexes <c>email</c> and <c>team</c>, and waits for them.</summary>
    public async Task<TestCollection> CreateAsync()
    {
        Ok(await SendAsync("PUT", "/indexes/email", Email));
        Ok(await SendAsync("PUT", "/indexes/team", Team));
        await SettleAsync();
        return this;
    }

    public async Task<TestReply> SettleAsync()
    {
        TestReply status = null!;
        await Until.TrueAsync($"{Name} is settled", async () => (status = Ok(await SendAsync("GET", ""))).Member("settled") == "true");
        return status;
    }

    public Task<TestReply> SendAsync(string method, string suffix, string? body = null) => Host.SendAsync(method, Path + suffix, body, Headers);

    public Task<TestReply> PostAsync(string route, string body) => Host.SendAsync("POST", $"{Root}/{route}", body, Headers);

    public Task<TestReply> RecordAsync(string method, string id, string? body = null) => Host.SendAsync(method, $"{Root}/kv/{KeyOf(id)}", body, Headers);

    public async Task PutAsync(string id, string document) => Ok(await RecordAsync("PUT", id, document));

    public Task<TestReply> QueryAsync(string query) => SendAsync("POST", "/query", query);

    /// <summary>Checks that both indexes have exactly these documents, and that the store finds no differences.</summary>
    public async Task AssertHasAsync(params string[] ids)
    {
        foreach (var index in new[] { "email", "team" })
        {
            Assert.Equal(ids, IdsOf(await QueryAsync($$"""{"index":"{{index}}"}""")).Order(StringComparer.Ordinal));
            for (var cursor = ""; cursor is not null;)
            {
                var page = Ok(await SendAsync("GET", $"/indexes/{index}/verify?cursor={Uri.EscapeDataString(cursor)}"));
                Assert.True(page.Json["missing"]!.AsArray().Count + page.Json["stale"]!.AsArray().Count == 0, page.Text);
                cursor = page.Member("next");
            }
        }
    }
}
