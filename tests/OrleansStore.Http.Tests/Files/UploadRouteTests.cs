using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests.Files;

/// <summary>Uploads in parts, and the steps on files in transactions.</summary>
[Trait("Category", "Integration")]
public sealed class UploadRouteTests(FileStore store) : IClassFixture<FileStore>
{
    private TestHost Host => store.Host;

    [Fact]
    public async Task Commit_MakesAFileOfTheChosenParts()
    {
        var begun = await Host.SendAsync("POST", "/v1/uploads", """{"path":"parts/%C3%A4","contentType":"text/plain","metadata":{"Build":"7"}}""");
        var upload = $"/v1/uploads/{begun.Member("upload")}";
        await Host.SendAsync("PUT", $"{upload}/parts/3", "56789");
        await Host.SendAsync("PUT", $"{upload}/parts/2", "left out");
        var first = await Host.SendAsync("PUT", $"{upload}/parts/1", "1234");
        (await Host.SendAsync("PUT", $"{upload}/parts/1?crc32c=00000000", "x")).AssertProblem(400, "checksum-mismatch");

        Assert.Equal([4, 8, 5], (await Host.GetAsync(upload)).Json["parts"]!.AsArray().Select(static part => (int)part!["size"]!));
        (await Host.SendAsync("POST", $"{upload}/commit", """{"parts":[{"number":1,"crc32c":"00000000"}]}""")).AssertProblem(400, "invalid-part");
        Assert.Equal(412, (await Host.SendAsync("POST", $"{upload}/commit", null, ("If-Match", "*"))).Status);
        var parts = $$"""{"parts":[{"number":1,"crc32c":"{{first.Member("crc32c")}}"},{"number":3}]}""";
        var committed = await Host.SendAsync("POST", $"{upload}/commit?crc32c=e3069283", parts);

        Assert.Equal((201, 201, "7"), (begun.Status, committed.Status, (string?)committed.Json["metadata"]!["build"]));
        var read = await Host.GetAsync("/v1/files/parts/%C3%A4");
        Assert.Equal(("123456789", "text/plain"), (read.Text, read.Header("Content-Type")));
        (await Host.SendAsync("DELETE", upload)).AssertProblem(404, "upload-not-found");
    }

    [Fact]
    public async Task List_PagesThroughTheOpenUploads()
    {
        string[] uploads = [await BeginAsync("open/a"), await BeginAsync("open/b"), await BeginAsync("open/c")];
        Assert.Equal(204, (await Host.SendAsync("DELETE", $"/v1/uploads/{uploads[1]}")).Status);

        var first = await Host.GetAsync("/v1/uploads?prefix=open/&limit=1");
        var second = await Host.GetAsync($"/v1/uploads?prefix=open/&limit=1&cursor={first.Member("next")}");

        Assert.Equal((uploads[0], uploads[2]), ((string?)first.Json["items"]![0]!["upload"], (string?)second.Json["items"]![0]!["upload"]));
        Assert.Null(second.Member("next"));
    }

    [Fact]
    public async Task Transaction_ChangesFilesAndRecordsTogether()
    {
        var upload = await BeginAsync("txn/new");
        await Host.SendAsync("PUT", $"/v1/uploads/{upload}/parts/1", "bytes");
        await store.PutAsync("txn/gone", []);
        var version = (await store.PutAsync("txn/from", "moved"u8.ToArray())).Member("version");
        var steps = $$$"""
            [{"commitFile":{"upload":"{{{upload}}}","parts":[{"number":1}],"ttl":"1h"}},{"moveFile":{"from":"txn/from","to":"txn/to"}},
             {"deleteFile":{"path":"txn/gone"}},{"put":{"key":"txn/state","text":"done"}}]
            """;

        var refused = await Host.SendAsync("POST", "/v1/txn", $$"""{"if":[{"file":"txn/from","exists":false}],"then":{{steps}}}""");
        var applied = await Host.SendAsync("POST", "/v1/txn", $$"""{"if":[{"file":"txn/from","version":{{version}}}],"then":{{steps}}}""");

        Assert.Equal(version, refused.AssertProblem(412, "precondition-failed").Json["failedGuard"]!["revision"]!.ToString());
        Assert.Equal(["created", "created", "deleted", "created"], applied.Json["results"]!.AsArray().Select(static step => (string?)step!["outcome"]));
        var (committed, moved) = (await Host.GetAsync("/v1/files/txn/new"), await Host.GetAsync("/v1/files/txn/to"));
        Assert.Equal(("bytes", "moved"), (committed.Text, moved.Text));
        Assert.NotNull(committed.Header("OrleansStore-Expires"));
    }

    [Fact]
    public async Task SecondBranch_MayOnlyDeleteAFile()
    {
        await store.PutAsync("%7Belse%7D/a", []);

        var reply = await Host.SendAsync("POST", "/v1/txn", """
            {"if":[{"file":"{else}/a","exists":false}],"then":[{"put":{"key":"{else}/k","text":""}}],"else":[{"deleteFile":{"path":"{else}/a"}}]}
            """);

        Assert.Equal((200, "false"), (reply.Status, reply.Member("succeeded")));
    }

    [Fact]
    public async Task CommitAndDeleteOfOnePath_IsABadRequest()
    {
        var body = $$$"""{"then":[{"commitFile":{"upload":"{{{await BeginAsync("twice")}}}"}},{"deleteFile":{"path":"twice"}}]}""";

        (await Host.SendAsync("POST", "/v1/txn", body)).AssertProblem(400, "bad-request");
    }

    [Theory]
    [InlineData("/v1/uploads", """{"path":""}""", "/path")]
    [InlineData("/v1/uploads", """{"path":"a","metadata":{"a/b":1}}""", "/metadata/a~1b")]
    [InlineData("/v1/uploads", """{"path":"a","metadata":{"a":"1","A":"2"}}""", "/metadata")]
    [InlineData("/v1/uploads/u/commit", """{"parts":[{"number":0}]}""", "/parts/0/number")]
    [InlineData("/v1/txn", """{"if":[{"file":"a","text":"1"}]}""", "/if/0")]
    [InlineData("/v1/txn", """{"if":[{"file":"a","key":"a","exists":true}]}""", "/if/0/key")]
    [InlineData("/v1/txn", """{"then":[{"commitFile":{"upload":"7"}}]}""", "/then/0/commitFile/upload")]
    [InlineData("/v1/txn", """{"then":[{"moveFile":{"from":"a"}}]}""", "/then/0/moveFile")]
    [InlineData("/v1/txn", """{"then":[{"deleteFile":{"path":"a"}},{"moveFile":{"from":"a","to":"b"}}]}""", "/then/1/moveFile")]
    [InlineData("/v1/txn", """{"then":[{"deleteFile":{"path":"%FF"}}]}""", "/then/0/deleteFile/path")]
    public async Task BadBody_IsRefusedWithItsPlace(string target, string body, string place) =>
        Assert.Equal(place, (await Host.SendAsync("POST", target, body)).AssertProblem(400, "bad-request").Member("pointer"));

    private async Task<string> BeginAsync(string path) => (await Host.SendAsync("POST", "/v1/uploads", $$"""{"path":"{{path}}"}""")).Member("upload")!;
}
