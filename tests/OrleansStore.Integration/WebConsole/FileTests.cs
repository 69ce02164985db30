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

        async Task UploadAsync(byte[] content) => await (await tab.Page.RunAndWaitForFileChooserAsync(() => tab.ClickAsync("Upload…")))
            .SetFilesAsync(new FilePayload { Name = Name, MimeType = "application/octet-stream", Buffer = content });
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
        await (await tab.Page.RunAndWaitForFileChooserAsync(() => tab.ClickAsync("Upload…")))
            .SetFilesAsync(new FilePayload { Name = "a.txt", MimeType = "text/plain", Buffer = [65] });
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
}
