using System.IO.Compression;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

/// <summary>The static files of the web console. The tests in a browser are in OrleansStore.Integration.</summary>
[Trait("Category", "Integration")]
public sealed class ConsoleFileTests(HostFixture fixture) : IClassFixture<HostFixture>
{
    private readonly TestHost _host = fixture.Host;

    [Fact]
    public async Task Page_HasAStrictPolicy_AndARelativeRedirect()
    {
        var (redirect, page) = (await _host.GetAsync("/console"), await _host.GetAsync("/console/?any=1"));

        Assert.Equal((302, "console/"), (redirect.Status, redirect.Header("Location")));
        Assert.Equal((200, "text/html; charset=utf-8", "nosniff"), (page.Status, page.Header("Content-Type"), page.Header("X-Content-Type-Options")));
        var policy = page.Header("Content-Security-Policy")!;
        Assert.All(["default-src 'none'", "frame-ancestors 'none'", "require-trusted-types-for 'script'"], rule => Assert.Contains(rule, policy.Split("; ")));
        Assert.DoesNotMatch("unsafe|\\*|:", policy);
    }

    [Fact]
    public async Task EveryFileThatThePageLoads_IsEmbedded()
    {
        var (pending, seen) = (new Queue<Uri>([new(_host.Address, "/console/"), new(_host.Address, "/console/vendor/echarts.js")]), new HashSet<Uri>());
        while (pending.TryDequeue(out var address))
        {
            var reply = await _host.GetAsync(address.AbsolutePath);
            Assert.Equal((address.AbsolutePath, 200), (address.AbsolutePath, reply.Status));
            var text = address.AbsolutePath.Contains("/vendor/", StringComparison.Ordinal) ? "" : reply.Text;
            Regex.Matches(text, """(?:} from |url\(|src=|href=)["']([^"']+)["']""").Select(match => new Uri(address, match.Groups[1].Value))
                .Where(seen.Add).ToList().ForEach(pending.Enqueue);
        }

        Assert.All(seen, address => Assert.Equal(_host.Address.Authority, address.Authority));
        Assert.Contains(new Uri(_host.Address, "/console/ui/dom.js"), seen);
    }

    // An export has no files and no users, and the setup deletes the root token.
    [Fact]
    public async Task AdviceForALostMajority_IsThatOfTheRunbook()
    {
        var advice = (await _host.GetAsync("/console/monitor/advice.js")).Text;

        Assert.All(["ostore backup rescue", "ostore access root-token"], command => Assert.Contains(command, advice, StringComparison.Ordinal));
        Assert.DoesNotContain("--from-survivor", advice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task File_IsCompressedOnRequest_AndRevalidated()
    {
        const string Script = "/console/main.js";
        var (plain, packed) = (await _host.GetAsync(Script), await _host.SendAsync("GET", Script, null, ("Accept-Encoding", "br, gzip")));
        using var unpacked = new StreamReader(new GZipStream(new MemoryStream(packed.Body), CompressionMode.Decompress));

        Assert.Equal(("gzip", plain.Text), (packed.Header("Content-Encoding"), await unpacked.ReadToEndAsync()));
        Assert.Equal(plain.Text, (await _host.SendAsync("GET", Script, null, ("Accept-Encoding", "gzip;q=0"))).Text);
        Assert.Equal("no-cache", plain.Header("Cache-Control"));
        Assert.Equal(304, (await _host.SendAsync("GET", Script, null, ("If-None-Match", plain.Header("ETag")!))).Status);
        Assert.Equal(200, (await _host.SendAsync("GET", "/console/early.js", null, ("If-None-Match", plain.Header("ETag")!))).Status);
    }

    [Theory]
    [InlineData("/console/none.js")]
    [InlineData("/console/MAIN.js")]
    [InlineData("/console/api")]
    [InlineData("/console/..%2Fwatch.html")]
    [InlineData("/v1/keyspaces/default/console/")]
    public async Task OtherPath_IsNotFound(string path) => (await _host.GetAsync(path)).AssertProblem(404, "not-found");

    [Fact]
    public async Task PageOfTheApplication_KeepsItsPath()
    {
        await using var host = await TestHost.StartAsync(use: app => app.MapGet("/console", () => "own"));

        Assert.Equal("own", (await host.GetAsync("/console")).Text);
    }
}
