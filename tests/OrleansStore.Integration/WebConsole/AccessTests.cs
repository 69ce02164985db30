using System.Net;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace OrleansStore.Integration.WebConsole;

[Collection(ConsoleTests.Name), Trait("Category", "Slow")]
public sealed class AccessTests(ConsoleFixture console)
{
    [BrowserFact]
    public async Task User_LogsIn_AndIsToldWhichRightsAreMissing()
    {
        var token = await console.CreateUserAsync("reader", """{"rules":[{"prefix":"prices/","rights":["read"]}]}""");
        await console.ChangeAsync("PUT", "/v1/kv/prices/tea", "3");
        await using var tab = await console.OpenLoggedOutAsync("overview");
        await tab.Field("Token").FillAsync("ost_wrong");
        await tab.AnswerAsync("Log in");
        await Expect(tab.Dialog.GetByRole(AriaRole.Alert)).ToBeVisibleAsync();
        await tab.LogInAsync(token);
        await tab.SeeAsync("needs the right monitor");

        // The login outlives the page, and no script can read it.
        await tab.GoAsync("access");
        await tab.Page.ReloadAsync();
        await tab.SeeAsync("needs the right admin");
        Assert.Equal("", await tab.Page.EvaluateAsync<string>("document.cookie + Object.values({ ...localStorage, ...sessionStorage })"));

        await tab.GoAsync("keys");
        await tab.SeeAsync("needs the right read");
        await tab.Link("default: prices/").ClickAsync();
        await tab.Link("tea").ClickAsync();
        await tab.ClickAsync("Save");
        await tab.SeeAsync("needs the right write");

        await tab.ClickAsync("Log out reader");
        await Expect(tab.Field("Token")).ToBeVisibleAsync();
        Assert.DoesNotContain("parent", (await console.SendAsync("GET", "/v1/access/credentials?user=reader")).Body, StringComparison.Ordinal);
    }

    [BrowserFact]
    public async Task EndedLogin_AsksForAToken_AndKeepsTheEdits()
    {
        var token = await console.CreateUserAsync("writer", """{"rules":[{"prefix":"drafts/","rights":["write"]}]}""");
        await using var tab = await console.OpenLoggedOutAsync("keys?new=key");
        await tab.LogInAsync(token);
        await tab.Field("Key").FillAsync("drafts/1");
        await tab.Field("Value").FillAsync("draft");
        var cookie = Assert.Single(await tab.Page.Context.CookiesAsync());
        await tab.Page.Context.AddCookiesAsync([new() { Name = cookie.Name, Value = "ost_ended", Domain = cookie.Domain, Path = "/", HttpOnly = true }]);

        await tab.ClickAsync("Save");
        await tab.LogInAsync(token);
        await tab.ClickAsync("Save");

        await tab.SeeAsync("Saved at revision");
        Assert.Equal("draft", (await console.SendAsync("GET", "/v1/kv/drafts/1")).Body);
    }

    [BrowserFact]
    public async Task RefusedEditOfAUser_ChangesNothing()
    {
        await console.CreateUserAsync("clerk", """{"rights":["monitor"]}""");
        await using var tab = await console.OpenAsync("access");
        await tab.ClickAsync("Edit user clerk");
        await tab.Field("admin").CheckAsync();
        await tab.Field("clerk").UncheckAsync();
        await console.ChangeAsync("POST", "/v1/access/users/clerk/revoke", """{"roles":["clerk"]}""");

        await tab.AnswerAsync("Save");

        await tab.SeeAsync("does not have the role 'clerk'");
        Assert.Equal("[]", (await console.SendAsync("GET", "/v1/access/users/clerk"))["roles"]);
        await console.ChangeAsync("POST", "/v1/access/users/clerk/grant", """{"roles":["clerk"]}""");
        await tab.AnswerAsync("Save");
        await tab.SeeAsync("Changed clerk.");
        Assert.Equal("""["admin"]""", (await console.SendAsync("GET", "/v1/access/users/clerk"))["roles"]);
    }

    [BrowserFact]
    public async Task Administrator_CreatesAndRevokesAccess()
    {
        await using var tab = await console.OpenAsync("access");
        await tab.ClickAsync("New role…");
        await tab.Field("Name").FillAsync("orders");
        await tab.ClickAsync("Add a rule");
        await tab.Field("Prefix").FillAsync("orders/");
        await tab.Field("write").CheckAsync();
        await tab.AnswerAsync("Create");
        await tab.SeeAsync("write on default: orders/");
        await tab.ClickAsync("New user…");
        await tab.Field("Name").FillAsync("shop");
        await tab.Field("orders").CheckAsync();
        await tab.AnswerAsync("Create");
        await Expect(tab.Button("Edit user shop")).ToBeVisibleAsync();
        await tab.ClickAsync("New credential…");
        await tab.Field("User").SelectOptionAsync("shop");
        await tab.AnswerAsync("Create");
        var bearer = ("Authorization", $"Bearer {await tab.Field("Token").InputValueAsync()}");
        await tab.AnswerAsync("Close");
        Assert.Equal((HttpStatusCode.Created, HttpStatusCode.Forbidden), (await PutAsync("orders/1"), await PutAsync("other")));

        await tab.ClickAsync("Delete user shop");
        await tab.AnswerAsync("Delete");
        await Until.TrueAsync("the token is refused", async () => await PutAsync("orders/1") == HttpStatusCode.Unauthorized);

        async Task<HttpStatusCode> PutAsync(string key) => (await console.Store.Clients[0].SendAsync("PUT", $"/v1/kv/{key}", "1", bearer)).Status;
    }
}
