using System.Net;
using System.Text;
using System.Text.Json;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace OrleansStore.Integration.WebConsole;

[Collection(ConsoleTests.Name), Trait("Category", "Slow")]
public sealed class KeyTests(ConsoleFixture console)
{
    private const string Markup = "<img src=x onerror=alert(1)>";

    [BrowserFact]
    public async Task HostileKeysAndValues_StayText_AndOpenTheRightRecord()
    {
        // Each pair has the percent-encoded key and the name that the console shows.
        (string Key, string Name)[] keys =
        [
            (Uri.EscapeDataString(Markup), Markup), ("a%2Bb%20c%23d%3F%252F%26name%3D%40", "a+b c#d?%2F&name=@"), ("..", ".."), ("%00%FF%5C", @"\x00\xFF\\"),
            ("%E2%80%AEgpj.exe", @"\xE2\x80\xAEgpj.exe"), ("z%C3%BCrich", "zürich"),
        ];
        await PutAsync(keys.Select(each => ($"hostile/{each.Key}", $"</textarea>{Markup}{each.Name}")));
        await using var tab = await console.OpenAsync("keys?prefix=hostile/");
        foreach (var (_, name) in keys)
        {
            await tab.Link(name).ClickAsync();
            await Expect(tab.Field("Value")).ToHaveValueAsync($"</textarea>{Markup}{name}");
            await Expect(tab.Main.Locator("h1")).ToHaveTextAsync($"hostile/{name}");
            await Expect(tab.Main.Locator("img")).ToHaveCountAsync(0);
            await tab.Link("hostile/").ClickAsync();
        }

        var refusal = await Assert.ThrowsAsync<PlaywrightException>(() => tab.Page.EvaluateAsync("document.body.innerHTML = '<b>'"));
        Assert.Contains("TrustedHTML", refusal.Message, StringComparison.Ordinal);
    }

    [BrowserFact]
    public async Task InvalidJson_ReplacesJson_OnlyAfterAWarning()
    {
        await console.ChangeAsync("PUT", "/v1/kv/settings", "[1]");
        await using var tab = await console.OpenAsync("keys?name=settings");
        await tab.Field("Value").FillAsync("[1,]");
        await tab.ClickAsync("Save");

        await tab.SeeAsync("Save invalid JSON?");
        Assert.Equal("[1]", (await console.SendAsync("GET", "/v1/kv/settings")).Body);
        await tab.AnswerAsync("Save anyway");
        await tab.SeeAsync("Saved at revision");
    }

    [BrowserFact]
    public async Task Conflict_KeepsTheEdits_AndAnOverwriteIsConditionalToo()
    {
        await console.ChangeAsync("PUT", "/v1/kv/shared", "first");
        await using var tab = await console.OpenAsync("keys?name=shared");
        await tab.Field("Value").FillAsync("mine");
        foreach (var (theirs, button) in new[] { (Markup, "Save"), ("third", "Overwrite it") })
        {
            await console.ChangeAsync("PUT", "/v1/kv/shared", theirs);
            await tab.ClickAsync(button);
            await Expect(tab.Main.GetByRole(AriaRole.Alert).Locator("pre")).ToHaveTextAsync(theirs);
            Assert.Equal(theirs, (await console.SendAsync("GET", "/v1/kv/shared")).Body);
        }

        await tab.Link("default").ClickAsync();
        await tab.SeeAsync("Discard your edits?");
        await tab.AnswerAsync("Cancel");
        await tab.ClickAsync("Overwrite it");
        await tab.SeeAsync("Saved at revision");
        Assert.Equal("mine", (await console.SendAsync("GET", "/v1/kv/shared")).Body);
    }

    [BrowserFact]
    public async Task Save_KeepsLineEndings_Bytes_AndEverythingElseOfTheRecord()
    {
        var lease = (await console.ChangeAsync("POST", "/v1/leases", """{"ttl":"1h"}"""))["lease"];
        await console.ChangeAsync("POST", "/v1/txn", $$$"""
            {"then":[{"put":{"key":"kept/text","text":"\ufeffa\r\nb","contentType":"text/csv","flags":4294967295,"ttl":"1h"}},
                     {"put":{"key":"kept/binary","value":"AP8NCg==","lease":"{{{lease}}}"}}]}
            """);
        var before = await console.SendAsync("GET", "/v1/kv/kept/text");
        await using var tab = await console.OpenAsync("keys?name=kept/text");
        await SaveAsync("\nc");
        await tab.GoAsync("keys?name=kept/binary");
        await Expect(tab.Field("Value")).ToHaveValueAsync("00 FF 0D 0A");
        await SaveAsync(" 7f");

        var after = await console.SendAsync("GET", "/v1/kv/kept/text");
        Assert.Equal("\ufeffa\r\nb\r\nc"u8.ToArray(), await console.ReadBytesAsync("/v1/kv/kept/text"));
        Assert.All(["Content-Type", "OrleansStore-Flags", "OrleansStore-Expires"], header => Assert.Equal(before.Headers[header], after.Headers[header]));
        Assert.Equal([0, 255, 13, 10, 127], (await tab.DownloadAsync()).Bytes);
        Assert.Equal(lease, (await console.SendAsync("GET", "/v1/kv/kept/binary")).Headers["OrleansStore-Lease"]);

        async Task SaveAsync(string addition)
        {
            var revision = tab.Main.Locator("dd").First;
            var former = await revision.InnerTextAsync();
            await tab.Field("Value").FillAsync(await tab.Field("Value").InputValueAsync() + addition);
            await tab.ClickAsync("Save");
            await Expect(revision).Not.ToHaveTextAsync(former);
        }
    }

    [BrowserFact]
    public async Task List_SkipsLargeFolders_AndDeletesOnlyWhatWasConfirmed()
    {
        await PutAsync(Enumerable.Range(0, 120).Select(i => ($"many/a/{i}", "")));
        await PutAsync(Enumerable.Range(0, 125).Select(i => ($"many/b{i:000}", "")));
        await PutAsync(Enumerable.Range(125, 125).Select(i => ($"many/b{i:000}", "")));
        await using var tab = await console.OpenAsync("keys?prefix=many/");
        await tab.ClickAsync("Load more");
        await Expect(tab.Main.Locator(".entry")).ToHaveTextAsync(["a/", .. Enumerable.Range(0, 250).Select(i => $"b{i:000}")]);

        await tab.ClickAsync("Delete all…");
        await tab.SeeAsync("Delete 370 keys?");
        await console.ChangeAsync("PUT", "/v1/kv/many/new", "1");
        await tab.AnswerAsync("Delete 370 keys");
        await Expect(tab.Dialog.GetByRole(AriaRole.Alert)).ToContainTextAsync("371");
        await tab.AnswerAsync("Cancel");
        await tab.ClickAsync("Delete all…");
        await tab.AnswerAsync("Delete 371 keys");
        await tab.SeeAsync("No key has this prefix.");
    }

    [BrowserFact]
    public async Task Keyboard_IsEnough_ToCreateFindAndDeleteAKey()
    {
        await using var tab = await console.OpenAsync("locks");
        var keyboard = tab.Page.Keyboard;
        await tab.SeeAsync("No lock is held.");
        await keyboard.TypeAsync("gk");
        await tab.PressAsync(tab.Link("New key"));
        await tab.TabToAsync(tab.Field("Key"));
        await keyboard.TypeAsync("typed/go?");
        await tab.TabToAsync(tab.Field("Value"));
        await keyboard.TypeAsync("go");
        await keyboard.PressAsync("Control+Enter");
        await Expect(tab.Button("Delete…")).ToBeVisibleAsync();

        await keyboard.TypeAsync("gk");
        await Expect(tab.Field("Prefix")).ToBeVisibleAsync();
        await keyboard.TypeAsync("/typed/\n");
        await tab.PressAsync(tab.Link("go?"));

        // Neither Escape nor a second Enter deletes anything.
        foreach (var key in new[] { "Escape", "Enter" })
        {
            await tab.PressAsync(tab.Button("Delete…"));
            await Expect(tab.Button("Cancel")).ToBeFocusedAsync();
            await keyboard.PressAsync(key);
            await Expect(tab.Page.Locator("dialog")).ToHaveCountAsync(0);
            await Expect(tab.Button("Delete…")).ToBeFocusedAsync();
        }

        Assert.Equal("go", (await console.SendAsync("GET", "/v1/kv/typed/go%3F")).Body);
        await keyboard.PressAsync("Enter");
        await tab.PressAsync(tab.Button("Delete"));
        await tab.SeeAsync("No key has this prefix.");
        Assert.Equal(HttpStatusCode.NotFound, (await console.SendAsync("GET", "/v1/kv/typed/go%3F")).Status);
    }

    [BrowserFact]
    public async Task Watch_ShowsChangesAsText_AndMissesNoneWhilePaused()
    {
        await using var tab = await console.OpenAsync("watch?prefix=watched/");
        await tab.SeeAsync("Live");
        await console.ChangeAsync("PUT", "/v1/kv/unwatched", "1");
        await console.ChangeAsync("PUT", "/v1/kv/watched/a", Markup);
        await tab.SeeAsync(Markup);
        await tab.ClickAsync("Pause");
        await console.ChangeAsync("DELETE", "/v1/kv/watched/a");
        await tab.ClickAsync("Resume");

        await Expect(tab.Main.Locator("tbody .badge")).ToHaveTextAsync(["delete", "put"]);
        await Expect(tab.Main.Locator("img")).ToHaveCountAsync(0);
    }

    [BrowserFact]
    public async Task Watch_ShowsTheChangesOfSeveralBucketsInTheirOrder_AfterAPause()
    {
        string[] keys = [.. Enumerable.Range(0, 12).Select(static i => $"paused/{i}")];
        await using var tab = await console.OpenAsync("watch?prefix=paused/");
        await tab.SeeAsync("Live");
        await tab.ClickAsync("Pause");
        foreach (var key in keys)
        {
            await console.ChangeAsync("PUT", $"/v1/kv/{key}", "1");

            // Only their times order the changes of different buckets, and those count milliseconds.
            var written = DateTimeOffset.UtcNow;
            await Until.TrueAsync("the clock has moved on", () => DateTimeOffset.UtcNow > written.AddMilliseconds(5));
        }

        await tab.ClickAsync("Resume");

        await Expect(tab.Main.Locator("tbody a")).ToHaveTextAsync(Enumerable.Reverse(keys));
    }

    [BrowserFact]
    public async Task WideFlags_SurviveASaveAndAnUndo()
    {
        const string Flags = "\"wideFlags\":18446744073709551557";
        await console.ChangeAsync("POST", "/v1/txn", $$$"""{"then":[{"put":{"key":"consul/wide","text":"1",{{{Flags}}}}}]}""");
        await using var tab = await console.OpenAsync("keys?name=consul/wide");
        await tab.SeeAsync("18446744073709551557");
        await tab.Field("Value").FillAsync("22");
        await tab.ClickAsync("Save");
        await tab.SeeAsync("Size2 B");
        await tab.ClickAsync("Delete…");
        await tab.AnswerAsync("Delete");
        await tab.ClickAsync("Undo");
        await tab.SeeAsync("Restored the key");

        Assert.Contains(Flags, (await console.SendAsync("GET", "/v1/kv?prefix=consul/")).Body, StringComparison.Ordinal);
    }

    [BrowserFact]
    public async Task CreatingAgain_KeepsExpiryLeaseAndFlags_OrSaysWhatHasEnded()
    {
        var lease = (await console.ChangeAsync("POST", "/v1/leases", """{"ttl":"1h"}"""))["lease"];
        await console.ChangeAsync("POST", "/v1/txn", $$$"""
            {"then":[{"put":{"key":"again/timed","text":"1","flags":7,"ttl":"1h"}},{"put":{"key":"again/leased","text":"1","lease":"{{{lease}}}"}}]}
            """);
        var before = await console.SendAsync("GET", "/v1/kv/again/timed");

        var timed = await CreateAgainAsync("again/timed", "/v1/kv/again/timed", "editing.Create");
        var leased = await CreateAgainAsync("again/leased", "/v1/kv/again/leased", "editing.Create");
        var released = await CreateAgainAsync("again/leased", $"/v1/leases/{lease}", "Its lease has ended");

        Assert.All(["OrleansStore-Flags", "OrleansStore-Expires"], header => Assert.Equal(before.Headers[header], timed.Headers[header]));
        Assert.Equal((lease, null), (leased.Headers["OrleansStore-Lease"], released.Headers.GetValueOrDefault("OrleansStore-Lease")));

        async Task<Answer> CreateAgainAsync(string key, string deleted, string explanation)
        {
            await using var tab = await console.OpenAsync($"keys?name={key}");
            await tab.Field("Value").FillAsync("mine");
            await console.ChangeAsync("DELETE", deleted);
            await Until.TrueAsync("the key is gone", async () => (await console.SendAsync("GET", $"/v1/kv/{key}")).Status == HttpStatusCode.NotFound);
            await tab.ClickAsync("Save");
            await tab.SeeAsync(explanation);
            await tab.ClickAsync("Create it again");
            await tab.SeeAsync("Saved at revision");
            return await console.ChangeAsync("GET", $"/v1/kv/{key}");
        }
    }

    [BrowserFact]
    public async Task JsonOnOneLine_IsIndented_AndSavedInItsOwnStyle_AndAConflictShowsAllOfIt()
    {
        await console.ChangeAsync("PUT", "/v1/kv/spaced", "{\"a\": 1, \"b\": [2, 3]}\n");
        await using var tab = await console.OpenAsync("keys?name=spaced");
        await Expect(tab.Field("Value")).ToHaveValueAsync("{\n  \"a\": 1,\n  \"b\": [\n    2,\n    3\n  ]\n}");
        await tab.Field("Value").FillAsync("{\n  \"a\": 4,\n  \"b\": \"x,y\"\n}");
        await console.ChangeAsync("PUT", "/v1/kv/spaced", $$"""{"long":"{{new string('x', 5000)}}","last":true}""");
        await tab.ClickAsync("Save");
        await tab.SeeAsync("\"last\": true");
        await tab.ClickAsync("Overwrite it");
        await tab.SeeAsync("Saved at revision");

        Assert.Equal("{\"a\": 4, \"b\": \"x,y\"}\n", (await console.SendAsync("GET", "/v1/kv/spaced")).Body);
    }

    [BrowserFact]
    public async Task List_FollowsChanges_AndTheKeyspaceStaysBetweenPages()
    {
        await console.ChangeAsync("PUT", "/v1/keyspaces/chosen", """{"buckets":1}""");
        await using var tab = await console.OpenAsync("keys?keyspace=chosen");
        await tab.SeeAsync("This keyspace has no keys.");
        await console.ChangeAsync("PUT", "/v1/keyspaces/chosen/kv/elsewhere", "1");
        await Expect(tab.Link("elsewhere")).ToBeVisibleAsync();

        await tab.Page.Keyboard.TypeAsync("gs");
        await Expect(tab.Main.Locator("h1")).ToHaveTextAsync("Keyspaces");
        await tab.Page.Keyboard.TypeAsync("gl");

        await Expect(tab.Field("Keyspace")).ToHaveValueAsync("chosen");
    }

    [BrowserFact]
    public async Task NamesAndValues_SurviveTheirConversions_ForRandomBytes()
    {
        var random = new Random(30);
        byte[][] pieces = [.. @"\ x 4 1 % / . é 😀".Split(' ').Concat(["\r", "\n", "\r\n", " ", "\ufeff", "\u202e"]).Select(Encoding.UTF8.GetBytes)];
        var samples = Enumerable.Range(0, 2000).Select(_ => Convert.ToBase64String(
            [.. Enumerable.Range(0, random.Next(8)).SelectMany(_ => random.Next(6) == 0 ? [(byte)random.Next(256)] : pieces[random.Next(pieces.Length)])]));
        await using var tab = await console.OpenAsync("keys");

        Assert.Empty(await tab.Page.EvaluateAsync<string[]>(
            """
            async samples => {
              const [n, v] = [await import('/console/api/names.js'), await import('/console/data/values.js')];
              const area = document.createElement('textarea');
              return samples.split(',').filter(sample => {
                const bytes = n.fromBase64(sample), name = n.nameOf(bytes), text = v.asText(bytes);
                area.value = text?.text ?? '';
                const inAddress = new URLSearchParams(new URLSearchParams({ name }).toString()).get('name');
                const copies = [n.bytesOf(inAddress), n.bytesOf(n.fromWire(n.toWire(name))), v.fromHex(v.asHex(bytes))];
                return [...copies, text ? v.fromText(area.value, text.newline) : bytes].some(copy => n.toBase64(copy) !== sample);
              });
            }
            """,
            string.Join(',', samples)));
    }

    private Task<Answer> PutAsync(IEnumerable<(string Key, string Text)> records) => console.ChangeAsync(
        "POST", "/v1/txn", JsonSerializer.Serialize(new { then = records.Select(static each => new { put = new { key = each.Key, text = each.Text } }) }));
}
