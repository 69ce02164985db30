using System.Collections.Concurrent;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace OrleansStore.Integration.WebConsole;

/// <summary>The console in a browser. Disposing of it fails the test if a script threw, broke the content security policy or left its address.</summary>
internal sealed class ConsoleTab : IAsyncDisposable
{
    public const int TimeoutMs = 60_000;

    private readonly ConcurrentQueue<string> _complaints = new();
    private readonly Uri _address;

    private ConsoleTab(IPage page, Uri address)
    {
        (Page, _address) = (page, address);
        page.PageError += (_, error) => _complaints.Enqueue(error);
        page.Console += (_, message) => Complain(message.Text, message.Text.Contains("Content Security Policy", StringComparison.Ordinal));
        page.Request += (_, request) => Complain(
            request.Url, !request.Url.Contains(address.AbsoluteUri, StringComparison.Ordinal) && !request.Url.StartsWith("blob:", StringComparison.Ordinal));
    }

    public IPage Page { get; }

    public ILocator Main => Page.Locator("main");

    /// <summary>The topmost dialog.</summary>
    public ILocator Dialog => Page.GetByRole(AriaRole.Dialog).Last;

    public static async Task<ConsoleTab> OpenAsync(IBrowserContext profile, Uri address, string page)
    {
        profile.SetDefaultTimeout(TimeoutMs);
        var tab = new ConsoleTab(await profile.NewPageAsync(), address);
        await tab.GoAsync(page);
        return tab;
    }

    /// <summary>Shows a page, such as <c>keys?prefix=a/</c>.</summary>
    public Task GoAsync(string page) => Page.GotoAsync($"{_address}console/#/{page}");

    public ILocator Button(string name) => Page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    public ILocator Link(string name) => Main.GetByRole(AriaRole.Link, new() { Name = name, Exact = true });

    public ILocator Field(string label) => Page.GetByLabel(label, new() { Exact = true });

    public Task ClickAsync(string button) => Button(button).ClickAsync();

    /// <summary>Presses a button of the topmost dialog.</summary>
    public Task AnswerAsync(string button) => Dialog.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();

    /// <summary>Waits until the page, a dialog or a toast has a text.</summary>
    public Task SeeAsync(string text) => Expect(Page.Locator("body")).ToContainTextAsync(text);

    public async Task LogInAsync(string token)
    {
        await Field("Token").FillAsync(token);
        await AnswerAsync("Log in");
        await Expect(Page.Locator("dialog.login")).ToHaveCountAsync(0);
    }

    /// <summary>Reaches a control with the Tab key.</summary>
    public async Task TabToAsync(ILocator target)
    {
        for (var presses = 0; !await target.EvaluateAsync<bool>("element => element === document.activeElement"); presses++)
        {
            Assert.True(presses < 25, $"Tab does not reach {target}.");
            await Page.Keyboard.PressAsync("Tab");
        }
    }

    /// <summary>Reaches a control with the Tab key, and presses Enter.</summary>
    public async Task PressAsync(ILocator target)
    {
        await TabToAsync(target);
        await Page.Keyboard.PressAsync("Enter");
    }

    public async Task UploadAsync(string name, byte[] bytes, string type = "text/plain") =>
        await (await Page.RunAndWaitForFileChooserAsync(() => ClickAsync("Upload…")))
            .SetFilesAsync(new FilePayload { Name = name, MimeType = type, Buffer = bytes });

    public async Task<(string Name, byte[] Bytes)> DownloadAsync()
    {
        var download = await Page.RunAndWaitForDownloadAsync(() => ClickAsync("Download"));
        return (download.SuggestedFilename, await File.ReadAllBytesAsync(await download.PathAsync()));
    }

    public async ValueTask DisposeAsync()
    {
        await Page.CloseAsync();
        Assert.True(_complaints.IsEmpty, string.Join('\n', _complaints));
    }

    private void Complain(string text, bool isWrong)
    {
        if (isWrong)
        {
            _complaints.Enqueue(text);
        }
    }
}
