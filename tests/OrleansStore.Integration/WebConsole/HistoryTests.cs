using static Microsoft.Playwright.Assertions;

namespace OrleansStore.Integration.WebConsole;

[Collection(ConsoleTests.Name), Trait("Category", "Slow")]
public sealed class HistoryTests(ConsoleFixture console)
{
    [BrowserFact]
    public async Task History_ShowsVersionsAsText_AndRestoresOnlyOverTheVersionThatWasSeen()
    {
        const string Key = "/v1/kv/past/a%2Bb%20%26%FF";
        var first = (await console.ChangeAsync("PUT", Key, "<b>first"))["revision"];
        await console.ChangeAsync("DELETE", Key);
        await console.ChangeAsync("PUT", Key, "second");
        await console.ChangeAsync("PUT", $"{Key}2", "another key");
        await using var tab = await console.OpenAsync("keys?prefix=past/");
        await tab.Link(@"a+b &\xFF").ClickAsync();
        await tab.Link("History").ClickAsync();
        await Expect(tab.Main.Locator("tbody .badge")).ToHaveTextAsync(["created", "deleted", "created"]);
        await tab.ClickAsync($"Show revision {first}");
        await Expect(tab.Dialog.Locator("pre")).ToHaveTextAsync("<b>first");
        await tab.AnswerAsync("Close");

        await tab.ClickAsync($"Restore revision {first}");
        var expires = (await console.ChangeAsync("PUT", $"{Key}?ttl=1h", "third"))["expires"];
        await tab.SeeAsync("third");
        await tab.AnswerAsync("Restore");
        await tab.SeeAsync("nothing was restored");
        await tab.AnswerAsync("Cancel");
        await tab.ClickAsync($"Restore revision {first}");
        await tab.AnswerAsync("Restore");

        await Expect(tab.Main.Locator("tbody .code")).ToHaveTextAsync(["<b>first", "third", "second", "", "<b>first"]);
        Assert.Equal(expires, (await console.SendAsync("GET", Key)).Headers["OrleansStore-Expires"]);
    }

    [BrowserFact]
    public async Task History_BeginsWithTheReplacedVersion_AfterACompaction()
    {
        const string Keyspace = "/v1/keyspaces/compacted";
        await console.ChangeAsync("PUT", Keyspace, """{"buckets":1}""");
        await console.ChangeAsync("PUT", $"{Keyspace}/kv/a", "forgotten");
        await console.ChangeAsync("PUT", $"{Keyspace}/kv/a", "old");
        await console.ChangeAsync("POST", $"{Keyspace}/revisions/advance?to=1000");
        await console.ChangeAsync("PUT", $"{Keyspace}/kv/a", "new");

        await using var tab = await console.OpenAsync("keys?keyspace=compacted&name=a&view=history");

        await Expect(tab.Main.Locator("tbody .code")).ToHaveTextAsync(["new", "old"]);
        await console.ChangeAsync("DELETE", Keyspace);
    }

    [BrowserFact]
    public async Task Deletion_IsUndoneWithTheWholeRecord_UnlessTheKeyWasWrittenAgain()
    {
        await console.ChangeAsync("PUT", "/v1/kv/undone/a", "older");
        await console.ChangeAsync("POST", "/v1/txn", """{"then":[{"put":{"key":"undone/a","value":"AP8=","contentType":"a/b","flags":7,"ttl":"1h"}}]}""");
        await console.ChangeAsync("PUT", "/v1/kv/undone/b", "old");
        var before = await console.SendAsync("GET", "/v1/kv/undone/a");
        await using var tab = await console.OpenAsync("keys?name=undone/a");
        await tab.ClickAsync("Delete…");
        await tab.AnswerAsync("Delete");
        await tab.ClickAsync("Undo");
        await Expect(tab.Main.Locator(".entry")).ToHaveTextAsync(["a", "b"]);

        await console.ChangeAsync("DELETE", "/v1/kv/undone/a");
        await console.ChangeAsync("DELETE", "/v1/kv/undone/b");
        await tab.Link("Deleted keys").ClickAsync();
        await Expect(tab.Button("Undelete undone/b")).ToBeVisibleAsync();
        await console.ChangeAsync("PUT", "/v1/kv/undone/b", "newer");
        await tab.ClickAsync("Undelete undone/b");
        await tab.SeeAsync("nothing was restored");
        await tab.ClickAsync("Undelete undone/a");
        await tab.SeeAsync("The history has no deleted key");

        var after = await console.SendAsync("GET", "/v1/kv/undone/a");
        Assert.All(["Content-Type", "OrleansStore-Flags", "OrleansStore-Expires"], header => Assert.Equal(before.Headers[header], after.Headers[header]));
        Assert.Equal([0, 255], await console.ReadBytesAsync("/v1/kv/undone/a"));
        Assert.Equal("newer", (await console.SendAsync("GET", "/v1/kv/undone/b")).Body);
    }
}
