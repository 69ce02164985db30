using System.Globalization;
using System.Net;
using System.Text;
using Microsoft.Playwright;

using static Microsoft.Playwright.Assertions;

namespace OrleansStore.Integration.WebConsole;

[Collection(ConsoleTests.Name), Trait("Category", "Slow")]
public sealed class FileTests(ConsoleFixture console)
{
    [BrowserFact]
    public async Task Upload_AsksBeforeItReplaces_AndTheDownloadHasTheSameBytes()
    {
        const string Name = "50% + ü#1.bin";
        var bytes = new byte[3_000_000];
        new Random(30).NextBytes(bytes);
        await using var tab = await console.OpenAsync("files?prefix=up/");
        await UploadAsync([]);
        await Expect(tab.Link(Name)).ToBeVisibleAsync();

        await UploadAsync(bytes);
        await tab.SeeAsync("Replace this file?");
        await tab.AnswerAsync("Cancel");
        await Expect(tab.Page.Locator("dialog")).ToHaveCountAsync(0);
        Assert.Empty(await console.ReadBytesAsync($"/v1/files/up/{Uri.EscapeDataString(Name)}"));

        await UploadAsync(bytes);
        await tab.AnswerAsync("Replace");
        await Expect(tab.Main).ToContainTextAsync("2.9 MiB");
        await tab.Link(Name).ClickAsync();
        var download = await tab.DownloadAsync();
        Assert.Equal(Name, download.Name);
        Assert.Equal(bytes, download.Bytes);

        await tab.ClickAsync("Show versions");
        await Expect(tab.Main.GetByRole(AriaRole.Cell, new() { Name = "current", Exact = true })).ToHaveCountAsync(1);

        await tab.ClickAsync("Delete…");
        await tab.AnswerAsync("Delete");
        await tab.SeeAsync("No file has this prefix.");

        Task UploadAsync(byte[] content) => tab.UploadAsync(Name, content, "application/octet-stream");
    }

    [BrowserFact]
    public async Task Folder_IsLocked_AndAVersionIsProtectedAndRemoved()
    {
        await using var tab = await console.OpenAsync("files?prefix=vault/");
        await tab.ClickAsync("Change…");
        await tab.Field("State").SelectOptionAsync("locked");
        await tab.Field("Default retention").SelectOptionAsync("governance");
        await tab.AnswerAsync("Save");
        await tab.AnswerAsync("Lock");
        await tab.SeeAsync("governance, 30 days");
        await tab.UploadAsync("a.txt", [65]);
        await tab.Link("a.txt").ClickAsync();

        await ChooseAsync("Protect");
        await tab.Field("Until").FillAsync("2100-06-01T00:00:00Z");
        await tab.AnswerAsync("Save");
        await tab.SeeAsync("governance until 2100");

        await ChooseAsync("Remove");
        await tab.AnswerAsync("Delete");
        await tab.SeeAsync("Object lock retains the version");
        await tab.Field("Bypass governance").CheckAsync();
        await tab.AnswerAsync("Delete");
        await tab.SeeAsync("This file does not exist.");

        async Task ChooseAsync(string action)
        {
            await tab.SeeAsync("governance until");
            await tab.ClickAsync("Show versions");
            await tab.Main.GetByRole(AriaRole.Button, new() { Name = action }).ClickAsync();
        }
    }

    [BrowserFact]
    public async Task HostileFile_NeverRunsAsAPageOfTheConsole()
    {
        const string Name = "<img src=x onerror=alert(1)>.html";
        const string Script = "<p>page</p><script>localStorage.setItem('ran', '1')</script>";
        var path = $"/v1/files/hostile/{Uri.EscapeDataString(Name)}";
        await console.ChangeAsync("PUT", $"{path}?meta.note={Uri.EscapeDataString(Name)}", Script, ("Content-Type", "text/html"));
        await using var tab = await console.OpenAsync("files?prefix=hostile/");
        await tab.Link(Name).ClickAsync();

        await Expect(tab.Field("Value")).ToHaveValueAsync(Script);
        await Expect(tab.Main.Locator("img, iframe, script")).ToHaveCountAsync(0);
        Assert.Equal(Script, Encoding.UTF8.GetString((await tab.DownloadAsync()).Bytes));

        // A user may also open the address of the download.
        var direct = await tab.Page.Context.NewPageAsync();
        await direct.GotoAsync(new Uri(new Uri(tab.Page.Url), path).AbsoluteUri);
        await Expect(direct.Locator("p")).ToHaveTextAsync("page");
        await direct.CloseAsync();
        Assert.Null(await tab.Page.EvaluateAsync<string?>("localStorage.getItem('ran')"));
    }

    [BrowserFact]
    public async Task Edit_IsConditional_KeepsTheMetadata_AndResolvesNoDots()
    {
        const string Path = "/v1/files/dots%2F..%2Fnote";
        await console.ChangeAsync("PUT", Path, "first");
        await using var tab = await console.OpenAsync("files?name=dots/../note");
        await tab.Field("Value").FillAsync("mine");
        await console.ChangeAsync("PUT", $"{Path}?meta.owner=a%26b", "theirs");
        await tab.ClickAsync("Save");
        await Expect(tab.Main.GetByRole(AriaRole.Alert)).ToContainTextAsync("theirs");
        await tab.ClickAsync("Overwrite it");
        await tab.SeeAsync("Saved at revision");

        var file = await console.SendAsync("GET", Path);
        Assert.Equal(("mine", "owner=a%26b"), (file.Body, file.Headers["OrleansStore-Metadata"]));
        Assert.Equal(HttpStatusCode.NotFound, (await console.SendAsync("GET", "/v1/files/note")).Status);
    }

    [BrowserFact]
    public async Task EditAndReplacement_KeepTheHeadersAndTagsOfS3()
    {
        using var s3 = console.ConnectToS3();
        await s3.PutBucketAsync("site");
        await s3.PutObjectAsync(new()
        {
            BucketName = "site", Key = "a.txt", ContentBody = "first", Headers = { CacheControl = "max-age=60" }, Metadata = { ["owner"] = "ada" },
            TagSet = [new() { Key = "team", Value = "blue" }],
        });
        var tags = new HashSet<string> { (await s3.GetObjectMetadataAsync("site", "a.txt")).ETag };
        await using var tab = await console.OpenAsync("files?name=site/a.txt");
        await tab.Field("Value").FillAsync("edited");
        await tab.ClickAsync("Save");
        await tab.SeeAsync("Saved at revision");
        await AssertKeptAsync(length: 6);

        // This one is too large to be stored inline.
        await tab.GoAsync("files?prefix=site/");
        await tab.UploadAsync("a.txt", new byte[100_000]);
        await tab.AnswerAsync("Replace");
        await tab.SeeAsync("Uploaded 1 file.");
        await AssertKeptAsync(length: 100_000);

        async Task AssertKeptAsync(long length)
        {
            var file = await s3.GetObjectMetadataAsync("site", "a.txt");
            var tag = Assert.Single((await s3.GetObjectTaggingAsync(new() { BucketName = "site", Key = "a.txt" })).Tagging);
            Assert.Equal((length, "max-age=60", "ada", "blue"), (file.ContentLength, file.Headers.CacheControl, file.Metadata["owner"], tag.Value));
            Assert.True(tags.Add(file.ETag));
        }
    }

    [BrowserFact]
    public async Task Expiry_IsKeptByTheClockOfTheServer_InAnEditAReplacementAndANewCreation()
    {
        const string Path = "/v1/files/timed/a.txt";
        await console.ChangeAsync("PUT", $"{Path}?ttl=1h&meta.owner=ada", "first");
        var expires = await ExpiryAsync();
        await using var tab = await console.OpenAsync("files?prefix=timed/");
        await tab.Page.EvaluateAsync("() => { const now = Date.now; Date.now = () => now() + 5 * 3600_000; }");
        await tab.UploadAsync("a.txt", [65]);
        await tab.AnswerAsync("Replace");
        await tab.SeeAsync("Uploaded 1 file.");
        await tab.Link("a.txt").ClickAsync();
        await tab.Field("Value").FillAsync("22");
        await tab.ClickAsync("Save");
        await tab.SeeAsync("Size2 B");
        Assert.Equal(expires, await ExpiryAsync());

        await tab.Field("Value").FillAsync("333");
        await console.ChangeAsync("DELETE", Path);
        await tab.ClickAsync("Save");
        await tab.SeeAsync("If it had S3 headers or tags");
        await tab.ClickAsync("Create it again");
        await tab.SeeAsync("Size3 B");

        await tab.SeeAsync("meta.ownerada");
        Assert.InRange(await ExpiryAsync(), expires.AddMinutes(-2), expires.AddMinutes(2));

        async Task<DateTimeOffset> ExpiryAsync() =>
            DateTimeOffset.Parse((await console.ChangeAsync("GET", Path)).Headers["OrleansStore-Expires"], CultureInfo.InvariantCulture);
    }

    [BrowserFact]
    public async Task ChangeOfAVersion_AsksBeforeItDiscardsEdits()
    {
        await console.ChangeAsync("PUT", "/v1/file-versioning/drafts", """{"state":"enabled"}""");
        var first = (await console.ChangeAsync("PUT", "/v1/files/drafts/a", "first"))["revision"];
        await console.ChangeAsync("PUT", "/v1/files/drafts/a", "second");
        await using var tab = await console.OpenAsync("files?name=drafts/a");
        await tab.Field("Value").FillAsync("unsaved");
        await tab.ClickAsync("Show versions");
        foreach (var action in new[] { "Remove…", "Bring back…" })
        {
            await tab.ClickAsync($"{action} version {first}");
            await Expect(tab.Dialog).ToContainTextAsync("Discard your edits?");
            await tab.AnswerAsync("Cancel");
            await Expect(tab.Page.Locator("dialog")).ToHaveCountAsync(0);
            await Expect(tab.Field("Value")).ToHaveValueAsync("unsaved");
        }

        await tab.ClickAsync($"Bring back… version {first}");
        await tab.AnswerAsync("Discard");
        await tab.AnswerAsync("Bring back");
        await Expect(tab.Field("Value")).ToHaveValueAsync("first");
    }

    [BrowserFact]
    public async Task Upload_UnderAPartialPrefix_IsListed_AndComesBackAfterItsDeletion()
    {
        await using var tab = await console.OpenAsync("files?prefix=loose/x");
        await tab.UploadAsync("a.txt", [65]);
        await Expect(tab.Link("a.txt")).ToBeVisibleAsync();
        await console.ChangeAsync("DELETE", "/v1/files/loose/a.txt");

        await tab.Link("Deleted files").ClickAsync();
        await tab.ClickAsync("Undelete loose/a.txt");

        await tab.SeeAsync("The history has no deleted file");
        Assert.Equal("A", (await console.SendAsync("GET", "/v1/files/loose/a.txt")).Body);
    }
}
