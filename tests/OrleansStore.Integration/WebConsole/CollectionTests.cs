using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace OrleansStore.Integration.WebConsole;

[Collection(ConsoleTests.Name), Trait("Category", "Slow")]
public sealed class CollectionTests(ConsoleFixture console)
{
    private const string Markup = "<img src=x onerror=alert(1)>";

    [BrowserFact]
    public async Task Keyboard_IsEnough_ToQueryAndEdit_AndADuplicateIsExplainedAtItsMember()
    {
        await PutAsync("people", [
            ("ada", """{"Team":"blue","Age":36,"Home":{"Email":"ada@example.org"}}"""),
            ("bo", """{"Email":"other","Team":"blue","Age":17,"Home":{"Email":"bo@example.org"}}"""),
            ("cy", """{"Team":"red","Age":20}"""),
        ]);
        await DeclareAsync("people", """
            {"name":"by-team","members":[{"path":["Team"],"kind":"text"},{"path":["Age"],"kind":"number"}]},
            {"name":"email","members":[{"path":["Home","Email"],"kind":"text"}],"unique":true}
            """);
        await using var tab = await console.OpenAsync("keys");
        var (keyboard, found) = (tab.Page.Keyboard, tab.Field("Query").Locator("tbody a"));
        await Expect(tab.Link("New key")).ToBeVisibleAsync();
        await keyboard.TypeAsync("gc");
        await tab.PressAsync(tab.Link("people"));
        await tab.TabToAsync(tab.Field("Team equals"));
        await keyboard.TypeAsync("blue\n");
        await Expect(found).ToHaveTextAsync(["bo", "ada"]);
        await tab.TabToAsync(tab.Field("Less than"));
        await keyboard.TypeAsync("18\n");
        await Expect(found).ToHaveTextAsync(["bo"]);

        await tab.PressAsync(tab.Link("bo"));
        await Expect(tab.Main.Locator("h1")).ToHaveTextAsync("people/@doc/bo");
        await tab.TabToAsync(tab.Field("Value"));
        var edited = (await tab.Field("Value").InputValueAsync()).Replace("bo@", "ada@", StringComparison.Ordinal);
        await keyboard.PressAsync("Control+a");
        await keyboard.InsertTextAsync(edited);
        await keyboard.PressAsync("Control+Enter");
        await Expect(tab.Main.GetByRole(AriaRole.Alert)).ToContainTextAsync("Home.Email: people/@doc/ada has the same value, but the index email is unique.");

        // The duplicate is selected, so typing replaces it.
        await keyboard.TypeAsync("\"new@example.org\"");
        await keyboard.PressAsync("Control+Enter");
        await tab.SeeAsync("Saved at revision");
        await tab.Page.GoBackAsync();
        await Expect(tab.Field("Query")).ToContainTextAsync("""{"Email":"other","Team":"blue","Age":17,"Home":{"Email":"new@example.org"}}""");
    }

    [BrowserFact]
    public async Task Query_PagesFiltersAndCounts_AndOpeningReadsNoDocument()
    {
        // A double cannot tell these numbers apart.
        const long First = 9_007_199_254_740_992_000;
        await PutAsync("orders", Enumerable.Range(0, 120).Select(static i => ($"{i:000}", $$"""{"Number":{{First + i}},"Tags":["t{{i % 40}}"]}""")));
        await DeclareAsync("orders", """{"name":"number","members":[{"path":["Number"],"kind":"number"}]}""");
        await using var tab = await console.OpenAsync("access");
        var (requests, found) = (new ConcurrentQueue<string>(), tab.Field("Query").Locator("tbody a"));
        tab.Page.Request += (_, request) => requests.Enqueue(new Uri(request.Url).AbsolutePath);
        await tab.GoAsync("collections");
        await tab.Link("orders").ClickAsync();
        await tab.Field("Number equals").FillAsync("many");
        Assert.DoesNotContain(requests, static path => path.Split('/')[^1] is "kv" or "txn" or "count" or "query" or "verify");

        await tab.ClickAsync("Run");
        await tab.SeeAsync("Number must be a number, but is 'many'.");
        await tab.Field("Number equals").FillAsync($"{First + 7}");
        await tab.ClickAsync("Run");
        await Expect(found).ToHaveTextAsync(["007"]);
        await Expect(tab.Field("Query")).ToContainTextAsync($"\"Number\":{First + 7}");

        await tab.Field("Number equals").FillAsync("");
        await tab.Field("At least").FillAsync($"{First + 50}");
        await tab.Field("Order").SelectOptionAsync("descending");
        await tab.ClickAsync("Run");
        await tab.ClickAsync("Load more");
        await Expect(found).ToHaveTextAsync(Enumerable.Range(50, 70).Reverse().Select(static i => $"{i:000}"));

        await tab.Field("Member").FillAsync("Tags[]");
        await tab.Field("Filter value").FillAsync("t20");
        await tab.ClickAsync("Count");
        await tab.SeeAsync("The query matches 2 documents.");
    }

    [BrowserFact]
    public async Task HostileNamesAndDocuments_StayText_AndAFailedIndexLinksToItsProblems()
    {
        const string Name = $"{Markup}/50% +#?";
        var document = JsonSerializer.Serialize(new Dictionary<string, string> { [Markup] = $"</td>{Markup}" });
        await PutAsync(Name, [($"{Markup}1", document), ($"{Markup}2", document)]);
        var member = $$"""[{"path":["{{Markup}}"],"kind":"text"}]""";
        await DeclareAsync(Name, $$"""{"name":"all","members":{{member}}},{"name":"once","members":{{member}},"unique":true}""");
        await using var tab = await console.OpenAsync("collections");
        await tab.Link(Name).ClickAsync();
        await Expect(tab.Field("Indexes").Locator("td:nth-child(2)")).ToHaveTextAsync(["ready", "failed"]);
        await tab.Field($"{Markup} equals").FillAsync($"</td>{Markup}");
        await tab.ClickAsync("Run");

        await Expect(tab.Field("Query").Locator("tbody a")).ToHaveTextAsync([$"{Markup}1", $"{Markup}2"]);
        await Expect(tab.Main.Locator("img")).ToHaveCountAsync(0);
        await tab.Field("Indexes").GetByRole(AriaRole.Link).First.ClickAsync();
        await tab.Link("Collection").ClickAsync();
        await Expect(tab.Main.Locator("h1")).ToHaveTextAsync($"Collection {Name}");

        // The store is shared, and a failed index is a warning.
        await console.ChangeAsync("DELETE", $"/v1/collections/{Uri.EscapeDataString(Name)}/indexes/once");
        await Expect(tab.Field("Indexes").Locator("td:nth-child(2)")).ToHaveTextAsync(["ready", "dropped"]);
    }

    [BrowserFact]
    public async Task Build_ShowsItsProgressAndItsStall_AndItsIndexCanBeQueriedOnceItIsReady()
    {
        await DeclareAsync("builds", """{"name":"age","members":[{"path":["Age"],"kind":"number"}]}""");
        await using var tab = await console.OpenAsync("collections");

        // A real build ends too soon to be seen, and the store refuses such a name for an index.
        var answer = JsonNode.Parse((await console.SendAsync("GET", "/v1/collections/builds")).Body)!;
        (answer["settled"], answer["visited"], answer["total"], answer["stall"]) = (false, 250_000, 1_000_000, Markup);
        (answer["indexes"]![0]!["state"], answer["indexes"]![0]!["name"]) = ("building", Markup);
        await tab.Page.RouteAsync("**/v1/collections/builds", route => route.FulfillAsync(new() { ContentType = "application/json", Body = $"{answer}" }));
        await tab.Link("builds").ClickAsync();

        await tab.SeeAsync($"{Markup}building");
        await tab.SeeAsync("250,000 of 1,000,000 documents");
        await tab.SeeAsync($"The work has stalled. {Markup}");
        await Expect(tab.Main.Locator("img")).ToHaveCountAsync(0);
        await Expect(tab.Button("Run")).ToBeHiddenAsync();
        await tab.Page.UnrouteAllAsync(new() { Behavior = UnrouteBehavior.Wait });
        await tab.Field("Age equals").FillAsync("1");
        await tab.ClickAsync("Run");
        await tab.SeeAsync("No document matches.");
    }

    private Task<Answer> PutAsync(string collection, IEnumerable<(string Id, string Json)> documents)
    {
        var puts = documents.Select(each => new { put = new { key = Uri.EscapeDataString($"{collection}/@doc/{each.Id}"), text = each.Json } });
        return console.ChangeAsync("POST", "/v1/txn", JsonSerializer.Serialize(new { then = puts }));
    }

    private async Task DeclareAsync(string collection, string indexes)
    {
        var path = $"/v1/collections/{Uri.EscapeDataString(collection)}";
        await console.ChangeAsync("PUT", path, $$"""{"indexes":[{{indexes}}]}""");
        await Until.TrueAsync("the builds have ended", async () => bool.Parse((await console.ChangeAsync("GET", path))["settled"]));
    }
}
