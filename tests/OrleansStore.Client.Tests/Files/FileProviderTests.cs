using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using OrleansStore.Client.Files;
using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests.Files;

/// <summary>The file provider, by itself and under the parts of ASP.NET Core that use one.</summary>
[Trait("Category", "Integration")]
public sealed class FileProviderTests(StoreFixture real) : IDisposable, IClassFixture<StoreFixture>
{
    private readonly HttpStore _store = real.Connect();
    private readonly string _root = TestKeys.Unique();

    [Fact]
    public async Task StaticFiles_AreServed_WithRangesAndDefaultFiles()
    {
        var large = string.Concat(Enumerable.Range(0, 20_000));
        await Task.WhenAll(WriteAsync("docs/index.html", "<p>home</p>"), WriteAsync("large.txt", large));
        await using var provider = await _store.Files.CreateFileProviderAsync(_root);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(server => server.Listen(IPAddress.Loopback, 0));
        await using var web = builder.Build();
        web.UseFileServer(new FileServerOptions { FileProvider = provider });
        await web.StartAsync();
        using var browser = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri(web.Urls.First()) };

        Assert.Equal("<p>home</p>", await browser.GetStringAsync("docs/"));
        Assert.Equal(large, await browser.GetStringAsync("large.txt"));
        browser.DefaultRequestHeaders.Range = new(70_000, 70_009);
        Assert.Equal(large[70_000..70_010], await browser.GetStringAsync("large.txt"));
        await _store.Files.DeleteAsync($"{_root}/large.txt");
        await Until.TrueAsync("the file is gone", async () => (await browser.GetAsync("large.txt")).StatusCode == HttpStatusCode.NotFound);
    }

    [Fact]
    public async Task Configuration_IsReloaded_EvenAfterAVersionThatIsNotJson()
    {
        await WriteAsync("app.json", """{"limit":1}""");
        await using var provider = await _store.Files.CreateFileProviderAsync(_root);
        var failures = 0;
        var configuration = new ConfigurationBuilder().SetFileLoadExceptionHandler(_ => failures++)
            .AddJsonFile(provider, "app.json", optional: false, reloadOnChange: true).Build();
        Assert.Equal("1", configuration["limit"]);

        await WriteAsync("app.json", "{");
        await Until.TrueAsync("the reload has failed", () => failures > 0);
        await WriteAsync("app.json", """{"limit":2}""");

        await Until.TrueAsync("the new value is loaded", () => configuration["limit"] == "2");
        Assert.Null(provider.WatchFailure);
    }

    [Fact]
    public async Task Provider_StaysInsideItsRoot()
    {
        await Task.WhenAll(((string[])["secret", "site-old/a", "site/a", "site/a/b", "site/x/../../secret", "site//c", "site/.env", "site/empty/"])
            .Select(path => WriteAsync(path, "")));

        await using var provider = await _store.Files.CreateFileProviderAsync($"{_root}/site");

        Assert.Equal(["a False", "a True", "empty True"], provider.GetDirectoryContents("/").Select(entry => $"{entry.Name} {entry.IsDirectory}"));
        Assert.All(["/a", "a//b", "x/../a/./b"], path => Assert.True(provider.GetFileInfo(path).Exists, path));
        Assert.All(["/../secret", "x/../../secret", "-old/a", "/c", ".env", "a/", "A", ""], path => Assert.False(provider.GetFileInfo(path).Exists, path));
        Assert.All(["/..", "x", "a/b"], path => Assert.False(provider.GetDirectoryContents(path).Exists, path));
        Assert.True(provider.GetDirectoryContents("empty").Exists);
    }

    [Fact]
    public async Task Provider_HidesEverythingBelowAHiddenFolder_ExceptItsRoot()
    {
        await Task.WhenAll(((string[])[".site/a", ".site/.git/config", ".site/b/.ssh/c/key", ".site/.empty/"]).Select(path => WriteAsync(path, "")));

        await using var provider = await _store.Files.CreateFileProviderAsync($"{_root}/.site");

        Assert.Equal(["a"], provider.GetDirectoryContents("/").Select(static entry => entry.Name));
        Assert.All([".git/config", "x/../.git/config", "b/.ssh/c/key"], path => Assert.False(provider.GetFileInfo(path).Exists, path));
    }

    [Fact]
    public async Task Creation_Fails_WhenTheKeyspaceDoesNotExist() => Assert.Equal(
        ErrorCode.KeyspaceNotFound,
        (await Assert.ThrowsAsync<StoreException>(async () => await _store.InKeyspace("no-such").Files.CreateFileProviderAsync())).Code);

    [Theory]
    [InlineData("/a/b.css", true), InlineData("a/", true), InlineData("/", true), InlineData("**/*.css", true), InlineData("a/*", true)]
    [InlineData("*.css", false), InlineData("a", false), InlineData("A/*", false), InlineData("/../**", false), InlineData("", false)]
    public void Token_Fires_OnlyIfItsFilterMatches(string filter, bool matches)
    {
        var tokens = new ChangeTokens();
        var token = tokens.Get(filter);

        tokens.Fire(["a/b.css"]);

        Assert.Equal(matches, token.HasChanged);
        Assert.False(tokens.Get(filter).HasChanged);
    }

    [Fact]
    public async Task Provider_ListsAgain_WhenItsWatchHasMissedChanges()
    {
        const string open = """{"event":"open"}""", listed = """{"event":"listed","token":"t"}""", compacted = """{"event":"compacted"}""";
        var again = new TaskCompletionSource();
        await using var server = ScriptedServer.Answering(
            Events(open, Put("same"), Put("gone"), listed, compacted), Events(open, Put("same"), listed) with { After = again.Task }, ScriptedReply.Silence());
        using var store = Scripted.Connect(server);
        await using var provider = await store.Files.CreateFileProviderAsync();
        var (same, gone) = (provider.Watch("same"), provider.Watch("gone"));
        await Until.TrueAsync("the failure is reported", () => provider.WatchFailure is StoreException { Code: ErrorCode.Compacted });
        Assert.True(provider.GetFileInfo("gone").Exists);

        again.SetResult();

        await Until.TrueAsync("the token has fired", () => gone.HasChanged);
        Assert.Equal((false, false, true), (same.HasChanged, provider.GetFileInfo("gone").Exists, provider.GetFileInfo("same").Exists));

        static ScriptedReply Events(params string[] lines) => ScriptedReply.Of(200, string.Join('\n', lines) + '\n', ("Content-Type", "application/x-ndjson"));

        static string Put(string path) => $$"""{"event":"change","changes":[{"type":"put","path":"{{path}}","revision":1,"file":{"path":"{{path}}","""
            + """ "revision":1,"size":0,"crc32c":"00000000","contentType":"a/b","modified":"2026-01-01T00:00:00.000Z"}}]}""";
    }

    public void Dispose() => _store.Dispose();

    private async Task WriteAsync(string path, string text) => await _store.Files.WriteAsync($"{_root}/{path}", Encoding.UTF8.GetBytes(text));
}
