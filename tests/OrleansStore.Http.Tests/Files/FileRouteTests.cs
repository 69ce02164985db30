using System.Text.Json.Nodes;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests.Files;

/// <summary>The translation between HTTP and the requests for the names of files.</summary>
[Trait("Category", "Integration")]
public sealed class FileRouteTests(FileStore store) : IClassFixture<FileStore>
{
    // The check value of CRC-32C.
    private const string Digits = "123456789";
    private const string DigitsChecksum = "e3069283";

    private TestHost Host => store.Host;

    [Fact]
    public async Task Put_ReturnsTheDescription_ThatHeadAndInfoReturn()
    {
        var put = await Host.SendAsync(
            "PUT", $"/v1/files/whole/a?meta.Build=a%26b%3D%0D%0A%C3%A4&ttl=1h&crc32c={DigitsChecksum}", Digits, ("Content-Type", "text/html"));
        var head = await Host.SendAsync("HEAD", "/v1/files/whole/a");
        var info = await Host.GetAsync("/v1/files/whole/a?info=true");

        Assert.Equal((201, "whole/a", "9", DigitsChecksum), (put.Status, put.Member("path"), put.Member("size"), put.Member("crc32c")));
        Assert.Equal((put.Member("revision"), "1", put.Header("OrleansStore-Bucket")), (put.Member("version"), put.Member("durability"), put.Member("bucket")));
        Assert.Equal("a&b=\r\nä", (string?)put.Json["metadata"]!["build"]);
        Assert.NotNull(put.Header("OrleansStore-Position"));
        Assert.All(info.Json.AsObject(), member => Assert.True(JsonNode.DeepEquals(member.Value, put.Json[member.Key]), member.Key));
        Assert.All(
            new Dictionary<string, string?>
            {
                ["Content-Length"] = "9",
                ["Content-Type"] = "text/html",
                ["ETag"] = $"\"{put.Member("revision")}\"",
                ["OrleansStore-Crc32c"] = DigitsChecksum,
                ["OrleansStore-Modified"] = put.Member("modified"),
                ["OrleansStore-Expires"] = put.Member("expires"),
                ["OrleansStore-Metadata"] = "build=a%26b%3D%0D%0A%C3%A4",
                ["X-Content-Type-Options"] = "nosniff",
                ["Content-Security-Policy"] = "sandbox",
            },
            header => Assert.Equal(header.Value, head.Header(header.Key)));
        Assert.Equal(Digits, (await Host.GetAsync($"/v1/files/whole/a?after={put.Header("OrleansStore-Position")}")).Text);
        (await Host.GetAsync("/v1/kv/whole/a")).AssertProblem(404, "not-found");
    }

    [Fact]
    public async Task Paths_AreTakenFromTheRawTarget()
    {
        string[] paths = ["raw/../../status", "raw//b", "raw/b", "raw/b/", "raw/%C3%A4%20%25%2B", "raw/./b"];
        using var client = await Host.ConnectAsync();
        foreach (var path in paths)
        {
            Assert.Equal(201, (await client.ExchangeAsync($"PUT /v1/files/{path} HTTP/1.1\nContent-Length: {path.Length}", path)).Status);
        }

        foreach (var path in paths)
        {
            Assert.Equal(path, (await client.ExchangeAsync($"GET /v1/keyspaces/default/files/{path.Replace("/", "%2F")} HTTP/1.1")).Text);
        }

        Assert.Equal(paths.Order(StringComparer.Ordinal), PathsOf(await Host.GetAsync("/v1/files?prefix=raw/")).Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("PUT", "/v1/files/", "empty")]
    [InlineData("PUT", "/v1/files/bad/%FF", "UTF-8")]
    [InlineData("PUT", "/v1/files/bad/a?crc32c=", "8 hexadecimal")]
    [InlineData("PUT", "/v1/files/bad/a?meta.a=1&meta.A=2", "twice")]
    [InlineData("PUT", "/v1/files/bad/a?meta.a%20b=1", "header name")]
    [InlineData("PUT", "/v1/files/bad/a?meta.a", "NAME=VALUE")]
    [InlineData("PUT", "/v1/files/bad/a?append=true", "unknown parameter")]
    [InlineData("PUT", "/v1/files/bad/a?ttl=soon", "ttl")]
    [InlineData("POST", "/v1/files/bad/a", "exactly one")]
    [InlineData("POST", "/v1/files/bad/a?append=false", "exactly one")]
    [InlineData("POST", "/v1/files/bad/a?append=true&move-from=b", "exactly one")]
    [InlineData("POST", "/v1/files/bad/a?append=true&offset=-1", "offset")]
    [InlineData("POST", "/v1/files/bad/a?move-from=b%00", "byte 0")]
    [InlineData("POST", "/v1/files/bad/a?move-from=b", "no body")]
    [InlineData("POST", "/v1/files/bad/a?copy-from=b&meta.a=1", "unknown parameter")]
    [InlineData("GET", "/v1/files/bad/a?version=0", "version")]
    [InlineData("GET", "/v1/files?cursor=AAAA", "cursor")]
    [InlineData("GET", "/v1/files?limit=1001", "limit")]
    [InlineData("DELETE", "/v1/files", "every file")]
    [InlineData("GET", "/v1/uploads?cursor=x", "cursor")]
    [InlineData("PUT", "/v1/uploads/u/parts/10001", "10000")]
    [InlineData("GET", "/v1/watch?files=true&values=true", "bytes")]
    public async Task BadTarget_IsRefused(string method, string target, string detail)
    {
        var reply = await Host.SendAsync(method, target, method is "PUT" or "POST" ? "x" : null);

        Assert.Contains(detail, reply.AssertProblem(400, "bad-request").Member("detail"), StringComparison.Ordinal);
        Assert.Null(reply.Member("pointer"));
        Assert.Empty(PathsOf(await Host.GetAsync("/v1/files?prefix=bad/")));
    }

    [Theory]
    [InlineData("Content-Range", "bytes 1-1/2", 400)]
    [InlineData("Content-Encoding", "gzip", 415)]
    [InlineData("OrleansStore-Crc32c", DigitsChecksum, 400)]
    [InlineData("OrleansStore-Metadata", "a=1", 400)]
    [InlineData("OrleansStore-Session", "00000000000000000000000000000001:1:0", 400)]
    public async Task HeaderThatWouldBeIgnored_IsRefused(string name, string value, int status) =>
        Assert.Equal(status, (await Host.SendAsync("PUT", "/v1/files/bad/b", "x", (name, value))).Status);

    [Fact]
    public async Task LongPathAndWrongChecksum_HaveTheirOwnErrors()
    {
        (await Host.SendAsync("PUT", $"/v1/files/{new string('p', 1025)}", "x")).AssertProblem(400, "key-too-large");
        (await Host.SendAsync("PUT", $"/v1/files/bad/c?crc32c={DigitsChecksum}", "x")).AssertProblem(400, "checksum-mismatch");
    }

    [Fact]
    public async Task Conditions_GuardReadsAndWrites()
    {
        const string file = "/v1/files/conditions/a";
        var tag = (await Host.SendAsync("PUT", file, "1", ("If-Match", "\"0\""))).Header("ETag")!;

        Assert.Equal(tag, (await Host.SendAsync("PUT", file, "2", ("If-None-Match", "*"))).AssertProblem(412, "precondition-failed").Header("ETag"));
        Assert.Equal(412, (await Host.SendAsync("PUT", file, "2", ("If-Match", $"W/{tag}"))).Status);
        Assert.Equal(412, (await Host.SendAsync("DELETE", file, null, ("If-None-Match", tag))).Status);
        Assert.Equal(304, (await Host.GetAsync(file, ("If-None-Match", tag))).Status);
        Assert.Equal(200, (await Host.SendAsync("PUT", file, "3", ("If-Match", tag))).Status);
        Assert.Equal(412, (await Host.GetAsync(file, ("If-Match", tag))).Status);
        Assert.Equal("1", (await Host.GetAsync($"{file}?version={tag.Trim('"')}")).Text);
        (await Host.GetAsync($"{file}?version=999999999")).AssertProblem(410, "compacted");
        Assert.Equal(204, (await Host.SendAsync("DELETE", file, null, ("If-Match", "*"))).Status);
        (await Host.SendAsync("DELETE", file)).AssertProblem(404, "not-found");
    }

    [Fact]
    public async Task LocksLeasesAndIdempotencyKeys_ReachTheStore()
    {
        var token = (await Host.SendAsync("POST", "/v1/locks/terms")).Member("lock");
        var lease = (await Host.SendAsync("POST", "/v1/leases", """{"ttl":"5m"}""")).Member("lease");
        var target = $"/v1/files/terms/a?append=true&lock={token}&lease={lease}";

        var first = await Host.SendAsync("POST", target, "1", ("Idempotency-Key", "once"));
        var again = await Host.SendAsync("POST", target, "1", ("Idempotency-Key", "once"));
        await Host.SendAsync("DELETE", $"/v1/locks/terms?lock={token}");
        var late = await Host.SendAsync("POST", target, "2");

        Assert.Equal((201, 201, "k:once"), (first.Status, again.Status, again.Member("requestId")));
        late.AssertProblem(412, "lock-lost");
        var read = await Host.GetAsync("/v1/files/terms/a");
        Assert.Equal(("1", lease), (read.Text, read.Header("OrleansStore-Lease")));
    }

    [Fact]
    public async Task Post_AppendsMovesCopiesAndUndeletes()
    {
        Assert.Equal(201, (await Host.SendAsync("POST", "/v1/files/post/a?append=true&offset=0&meta.k=v", "1234")).Status);
        Assert.Equal(412, (await Host.SendAsync("POST", "/v1/files/post/a?append=true&offset=3", "x")).Status);
        var appended = await Host.SendAsync("POST", "/v1/files/post/a?append=true&offset=4", "56789");
        Assert.Equal((200, DigitsChecksum), (appended.Status, appended.Member("crc32c")));

        Assert.Equal(412, (await Host.SendAsync("POST", "/v1/files/post/b?move-from=post/a&source-revision=999999999")).Status);
        Assert.Equal(201, (await Host.SendAsync("POST", $"/v1/files/post/b?move-from=post%2Fa&source-revision={appended.Member("revision")}")).Status);
        Assert.Equal(404, (await Host.SendAsync("POST", "/v1/files/post/c?copy-from=post/a")).Status);
        Assert.Equal("v", (string?)(await Host.SendAsync("POST", "/v1/files/post/c?copy-from=post/b")).Json["metadata"]!["k"]);

        Assert.Equal(412, (await Host.SendAsync("DELETE", "/v1/files?prefix=post/&expect=3")).Status);
        Assert.Equal("2", (await Host.SendAsync("DELETE", "/v1/files?prefix=post/")).Member("deleted"));
        Assert.Contains("post/c", PathsOf(await Host.GetAsync("/v1/files?prefix=post/&deleted=true")));
        Assert.Equal(201, (await Host.SendAsync("POST", "/v1/files/post/c?undelete=true")).Status);
        Assert.Equal(Digits, (await Host.GetAsync("/v1/files/post/c")).Text);
    }

    [Fact]
    public async Task List_PagesThroughFilesAndDirectories()
    {
        await Task.WhenAll("a-b a/1 a/2 b %C3%A4/1".Split(' ').Select(name => store.PutAsync($"list/{name}", [])));
        List<string?> entries = [];
        var (cursor, firstCursor) = ("", default(string));
        do
        {
            var page = await Host.GetAsync($"/v1/files?prefix=list/&delimiter=/&limit=1&cursor={cursor}");
            entries.Add(Assert.Single(PathsOf(page).Concat(page.Json["prefixes"]!.AsArray().Select(static prefix => (string?)prefix))));
            cursor = page.Member("next");
            firstCursor ??= cursor;
        }
        while (cursor is not null);

        Assert.Equal(["list/a-b", "list/a/", "list/b", "list/%C3%A4/"], entries);
        Assert.Equal(400, (await Host.GetAsync($"/v1/files?prefix=lis&cursor={firstCursor}")).Status);
    }

    [Fact]
    public async Task Watch_DescribesFiles_WithoutTheirBytes()
    {
        var token = (await Host.GetAsync("/v1/watch?files=true&prefix=watched/&wait=1ms")).Member("next");
        await Host.PutAsync("watched/a", "a record");
        var put = await Host.SendAsync("PUT", "/v1/files/watched/a", Digits);
        await Host.SendAsync("DELETE", "/v1/files/watched/a");
        List<JsonNode> changes = [];
        while (changes.Count < 2)
        {
            var page = await Host.GetAsync($"/v1/watch?files=true&prefix=watched/&previous=true&wait=30s&from={token}");
            changes.AddRange(page.Json["events"]!.AsArray().SelectMany(static each => each!["changes"]!.AsArray())!);
            token = page.Member("next");
        }

        Assert.Equal(["type", "path", "revision", "file"], changes[0].AsObject().Select(static member => member.Key));
        Assert.Equal((put.Member("revision"), DigitsChecksum), (changes[0]["revision"]!.ToString(), (string?)changes[0]["file"]!["crc32c"]));
        Assert.Equal(("delete", "watched/a", 9), ((string?)changes[1]["type"], (string?)changes[1]["path"], (int)changes[1]["previous"]!["size"]!));
    }

    private static IEnumerable<string?> PathsOf(TestReply page) => page.Json["items"]!.AsArray().Select(static item => (string?)item!["path"]);
}
