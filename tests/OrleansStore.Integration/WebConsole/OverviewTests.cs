using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace OrleansStore.Integration.WebConsole;

[Collection(ConsoleTests.Name), Trait("Category", "Slow")]
public sealed class OverviewTests(ConsoleFixture console)
{
    [BrowserFact]
    public async Task Overview_ShowsTheTrafficAndTheLinksOfOtherDatacenters()
    {
        await using var tab = await console.OpenAsync("overview");
        await tab.SeeAsync("3 of 3 datacenters ready, 3 of 3 links up.");

        // `ostore status` warns of the root token, so the verdict is not green.
        await tab.SeeAsync("The store is healthy, with notes");
        await tab.SeeAsync("A root token exists");
        await Expect(tab.Main.Locator("canvas")).ToHaveCountAsync(2);
        await Expect(tab.Field("Disks").GetByRole(AriaRole.Meter)).ToHaveCountAsync(3);
        Assert.Contains($"Web console: {console.Store.Clients[0].Address}console/", console.Store[0].Output, StringComparison.Ordinal);

        await Until.TrueAsync("the writes through dc2 have a rate and a latency", async () =>
        {
            await console.Store.Clients[1].SendAsync("PUT", "/v1/kv/load", "1", ("Authorization", $"Bearer {console.RootToken}"));
            return Regex.IsMatch(await tab.Main.TextContentAsync() ?? "", @"dc2Ready[1-9][\d.]* req/s.*Writes[1-9].*Write p50\d");
        });
        await tab.Main.Locator("canvas").First.HoverAsync();
    }

    [BrowserFact]
    public async Task WarningsOfTheStatusAboutBackups_ReachAUserWhoMayOnlyMonitor()
    {
        var targets = new[] { new { name = "old", readable = true, every = "1h", restorable = new { id = "1", ageSeconds = 36_000 } } };
        await using var tab = await console.OpenLoggedOutAsync("overview");
        await tab.LogInAsync(await console.CreateUserAsync("observer", """{"rights":["monitor"]}"""));
        await Expect(tab.Field("Backups")).ToContainTextAsync("main: no schedule");
        await tab.Page.RouteAsync("**/v1/backups/status", route => route.FulfillAsync(new() { Json = new { targets } }));

        await tab.Page.ReloadAsync();

        await tab.SeeAsync("The newest restorable backup in old is 10 h old");
        await tab.SeeAsync("The store works, but needs attention");
    }

    [BrowserFact]
    public async Task OtherKeyspace_HasItsOwnRing_ItsOwnBucketNumbers_AndIndentedJson()
    {
        const string Json = """{"big":12345678901234567890,"text":"a, {b}: \"c\"","none":[]}""";
        await console.ChangeAsync("PUT", "/v1/keyspaces/ringed", """{"buckets":1}""");
        await console.ChangeAsync("PUT", "/v1/keyspaces/ringed/kv/order", Json);
        await using var tab = await console.OpenAsync("overview");

        await tab.Field("Keyspace of the ring").SelectOptionAsync("ringed");
        await Expect(tab.Main.Locator(".ring text.total")).ToHaveTextAsync("1");
        await Expect(tab.Main.Locator(".ring title")).ToContainTextAsync("Bucket 0:");

        await tab.GoAsync("keys?keyspace=ringed&name=order");
        await tab.SeeAsync("0 of ringed");
        await Expect(tab.Field("Value")).ToHaveValueAsync("{\n  \"big\": 12345678901234567890,\n  \"text\": \"a, {b}: \\\"c\\\"\",\n  \"none\": []\n}");
        await tab.ClickAsync("Save");
        await tab.SeeAsync("Saved at revision");
        Assert.Equal(Json, (await console.SendAsync("GET", "/v1/keyspaces/ringed/kv/order")).Body);
    }

    [BrowserFact]
    public async Task DeadDatacenters_AreNamedWithARemedy_AndRecoveryIsNoticed()
    {
        await using var leaving = await console.OpenLoggedOutAsync("keys?name=outage");
        await leaving.LogInAsync(await console.CreateUserAsync("leaver", """{"rules":[{"prefix":"outage","rights":["read","write"]}]}"""));
        await console.ChangeAsync("PUT", "/v1/kv/outage", "1");
        await using var tab = await console.OpenAsync("overview");
        await using var dying = await console.OpenAsync("overview", datacenter: 2);
        await dying.SeeAsync("The store is healthy");

        // The page asks for the other addresses when it opens, and a datacenter announces its own only after its start.
        await Until.TrueAsync("dc3 knows the address of dc1", async () =>
            (await console.Store.Clients[2].SendAsync("GET", "/v1/endpoints", body: null, ("Authorization", $"Bearer {console.RootToken}"))).Body
                .Contains(console.Store.Clients[0].Address.Authority, StringComparison.Ordinal));
        await dying.Page.ReloadAsync();
        await Until.TrueAsync(
            "the page has the addresses",
            () => dying.Page.EvaluateAsync<bool>("performance.getEntriesByType('resource').some(each => each.name.includes('v1/endpoints'))"));
        await dying.SeeAsync("The store is healthy");
        try
        {
            await console.Store[2].KillAsync();
            await tab.SeeAsync("dc3 is unreachable");
            await tab.SeeAsync("2 of 3 datacenters ready, 1 of 3 links up.");
            await tab.SeeAsync("stop no other datacenter");
            await Expect(tab.Page).ToHaveTitleAsync("Needs attention · Overview · OrleansStore");
            await dying.SeeAsync("No connection to dc3");
            await Expect(dying.Link("dc1")).ToHaveAttributeAsync("href", $"{console.Store.Clients[0].Address}console/");

            // With two datacenters, data can still be edited. With one, a save fails and keeps the text.
            await leaving.Page.ReloadAsync();
            await leaving.Field("Value").FillAsync("22");
            await leaving.ClickAsync("Save");
            await leaving.SeeAsync("Size2 B");
            console.Store[1].Suspend();
            await leaving.Field("Value").FillAsync("unsaved");
            await leaving.ClickAsync("Save");

            // An operator can still log in with the root token.
            await using var emergency = await console.OpenLoggedOutAsync("overview");
            await emergency.LogInAsync(console.RootToken);
            await emergency.SeeAsync("The store needs action now");
            await emergency.SeeAsync("No majority");
            await Expect(leaving.Main.GetByRole(AriaRole.Alert)).ToBeVisibleAsync();
            await Expect(leaving.Field("Value")).ToHaveValueAsync("unsaved");

            await leaving.ClickAsync("Log out leaver");
            await leaving.SeeAsync("This browser is logged out");
            Assert.Empty(await leaving.Page.Context.CookiesAsync());
        }
        finally
        {
            console.Store[1].Resume();
            await console.Store[2].DisposeAsync();
            console.Store.Start(2);
            await console.Store.ReadyAsync();
        }

        await dying.SeeAsync("The store is healthy");
        await tab.SeeAsync("The store is healthy");
    }
}
