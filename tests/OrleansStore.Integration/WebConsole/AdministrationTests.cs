using System.Net;
using System.Text.Json.Nodes;
using Microsoft.Playwright;
using OrleansStore.Client;

using static Microsoft.Playwright.Assertions;

namespace OrleansStore.Integration.WebConsole;

[Collection(ConsoleTests.Name), Trait("Category", "Slow")]
public sealed class AdministrationTests(ConsoleFixture console)
{
    [BrowserFact]
    public async Task Keyspace_IsCreatedAndChanged_AndDeletedOnlyByName()
    {
        await using var tab = await console.OpenAsync("keyspaces");
        await tab.ClickAsync("New keyspace…");
        await tab.Field("Name").FillAsync("carts");
        await tab.Field("Buckets").SelectOptionAsync("1");
        await tab.Field("Default time to live").FillAsync("1h");
        await tab.Field("Quota of records").FillAsync("lots");
        await tab.AnswerAsync("Create");
        await tab.SeeAsync("Quota of records must be a size");
        await tab.Field("Quota of records").FillAsync("500MB");
        await tab.Field("Name").FillAsync("default");
        await tab.AnswerAsync("Create");
        await tab.SeeAsync("The keyspace default exists already.");
        await tab.Field("Name").FillAsync("carts");
        await tab.AnswerAsync("Create");
        await tab.ClickAsync("Edit carts");
        await Expect(tab.Field("Quota of records")).ToHaveValueAsync("500000000 B");
        await Expect(tab.Field("Primary")).ToHaveValueAsync("auto");
        await tab.Field("Primary").FillAsync("ring");
        await tab.Field("Quota of records").FillAsync("");
        await tab.Field("History").FillAsync("2h");
        await tab.AnswerAsync("Save");
        await Expect(tab.Main.GetByText("Default time to live: 1h · History: 2h", new() { Exact = true })).ToBeVisibleAsync();
        await Expect(tab.Main.Locator("tr", new() { HasText = "carts" })).ToContainTextAsync("ring");

        // An edit must not give a permanent record the default time to live.
        await console.ChangeAsync("PUT", "/v1/keyspaces/carts/kv/a?ttl=never", "1");
        await tab.GoAsync("keys");
        await Expect(tab.Field("Keyspace")).ToContainTextAsync("carts");
        await Expect(tab.Field("Keyspace")).ToHaveValueAsync("default");
        await tab.Field("Keyspace").SelectOptionAsync("carts");
        await tab.Link("a").ClickAsync();
        await tab.ClickAsync("Save");
        await tab.SeeAsync("Saved at revision");
        Assert.DoesNotContain("OrleansStore-Expires", (await console.SendAsync("GET", "/v1/keyspaces/carts/kv/a")).Headers.Keys);

        await tab.GoAsync("keyspaces");
        await tab.ClickAsync("Delete carts");
        await tab.AnswerAsync("Delete");
        await tab.SeeAsync("The text is not carts.");
        Assert.Equal(HttpStatusCode.OK, (await console.SendAsync("GET", "/v1/keyspaces/carts")).Status);
        await tab.Field("Type carts to confirm").FillAsync("carts");
        await tab.AnswerAsync("Delete");
        await tab.SeeAsync("Deleted carts.");
        Assert.Equal(HttpStatusCode.NotFound, (await console.SendAsync("GET", "/v1/keyspaces/carts")).Status);
    }

    [BrowserFact]
    public async Task Datacenter_ChangesOnlyAfterADryRunAndAConfirmation()
    {
        await using var tab = await console.OpenAsync("datacenters");
        await Expect(tab.Field("Protection").GetByText("no TLS")).ToHaveCountAsync(3);
        await tab.Field("Show healthy workers").CheckAsync();
        await Expect(tab.Field("Background work").GetByText("record-scrub")).ToHaveCountAsync(3);
        await tab.ClickAsync("Drain dc3");
        await Expect(tab.Page.GetByRole(AriaRole.Alert)).ToContainTextAsync("dc3");
        await Expect(tab.Page.Locator("dialog")).ToHaveCountAsync(0);

        await tab.Field("Disks").GetByRole(AriaRole.Button, new() { Name = "Drain" }).First.ClickAsync();
        await tab.SeeAsync("It is the last active disk there.");
        await tab.AnswerAsync("Cancel");

        await tab.ClickAsync("Edit dc2");
        await tab.Field("Region").FillAsync("europe");
        await tab.AnswerAsync("Continue");
        await tab.SeeAsync("The store will copy 0 replicas.");
        Assert.DoesNotContain("europe", (await console.SendAsync("GET", "/v1/topology")).Body, StringComparison.Ordinal);
        await tab.AnswerAsync("Change");
        await Expect(tab.Main).ToContainTextAsync("europe");
    }

    [BrowserFact]
    public async Task Service_IsShownAsText_FollowsChanges_AndIsTakenOutOfService()
    {
        const string Instance = "/v1/services/%3Cb%3Eorders/a%2Fb%3F";
        await using var tab = await console.OpenAsync("services");
        await tab.SeeAsync("No service is registered.");
        await console.ChangeAsync("PUT", Instance, """{"port":8080,"ttl":"1h"}""");
        await tab.Link("<b>orders").ClickAsync();
        await console.ChangeAsync("POST", $"{Instance}/heartbeat", """{"status":"warning","output":"<i>slow</i>"}""");
        await tab.SeeAsync("<i>slow</i>");

        await tab.ClickAsync("Maintenance a/b?");
        await tab.Field("Reason").FillAsync("new disk");
        await tab.AnswerAsync("Take out");
        await Expect(tab.Main).ToContainTextAsync("new disk");
        await tab.ClickAsync("Resume a/b?");
        await Expect(tab.Main).Not.ToContainTextAsync("new disk");
        await tab.ClickAsync("Deregister a/b?");
        await tab.AnswerAsync("Deregister");
        await tab.SeeAsync("The service has no instances.");
    }

    [BrowserFact]
    public async Task Search_NarrowsServicesAndInstances_AlsoAfterAChange()
    {
        await console.ChangeAsync("PUT", "/v1/services/billing/1", """{"port":81,"tags":["C++"]}""");
        await console.ChangeAsync("PUT", "/v1/services/mail/1", """{"port":82}""");
        await using var tab = await console.OpenAsync("services");
        var names = tab.Main.Locator("td:first-child");
        await Expect(names).ToHaveTextAsync(["billing", "mail"]);
        await tab.Page.Keyboard.TypeAsync("/c++ PASSING");
        await Expect(names).ToHaveTextAsync(["billing"]);
        await console.ChangeAsync("PUT", "/v1/services/mail/2", """{"port":83,"tags":["c++"],"metadata":{"zone":"b"}}""");
        await tab.Link("mail").ClickAsync();
        await Expect(names).ToHaveTextAsync(["1", "2"]);

        await tab.Field("Search").FillAsync("zone=b");
        await Expect(names).ToHaveTextAsync(["2"]);
        await console.ChangeAsync("DELETE", "/v1/services/mail/2");
        await tab.SeeAsync("Nothing matches the search.");
        await console.ChangeAsync("DELETE", "/v1/services/mail/1");
        await console.ChangeAsync("DELETE", "/v1/services/billing/1");
    }

    [BrowserFact]
    public async Task BackgroundWork_IsListedForEveryDatacenter()
    {
        await using var tab = await console.OpenAsync("datacenters");

        await tab.Field("Show healthy workers").CheckAsync();

        await Expect(tab.Field("Background work").Locator("td strong").GetByText("dc3").First).ToBeVisibleAsync();
    }

    [BrowserFact]
    public async Task LockAndLease_AreListed_AndEndAfterAConfirmation()
    {
        const string Lock = "/v1/locks/jobs%2F%3Cb%3E%2Fkeep-alive";
        await console.ChangeAsync("POST", Lock, """{"ttl":"1h","text":"<i>worker</i>"}""");
        var lease = (await console.ChangeAsync("POST", "/v1/leases", """{"ttl":"1h"}"""))["lease"];
        await console.ChangeAsync("PUT", $"/v1/kv/leased?lease={lease}", "1");
        await using var tab = await console.OpenAsync("locks");
        await tab.SeeAsync("<i>worker</i>");

        await tab.ClickAsync("Release jobs/<b>/keep-alive");
        await tab.AnswerAsync("Release");
        await tab.SeeAsync("No lock is held.");
        await tab.ClickAsync($"Revoke {lease}");
        await tab.SeeAsync("now 1 key.");
        await tab.AnswerAsync("Revoke");
        await tab.SeeAsync("Revoked the lease.");
        Assert.Equal(HttpStatusCode.NotFound, (await console.SendAsync("GET", $"/v1/leases/{lease}")).Status);
    }

    [BrowserFact]
    public async Task Semaphore_NamesEachHolderAndWaiter_WithTheTimeOfAcquiring()
    {
        using var store = new HttpStore(new StoreClientOptions { Endpoints = [console.Store.Clients[0].Address], Token = console.RootToken });
        var options = new LockOptions { Permits = 2, TimeToLive = TimeSpan.FromMinutes(10) };
        await using var first = await store.AcquireLockAsync("pool", options with { Value = "<b>first" });
        await using var second = await store.AcquireLockAsync("pool", options);
        var waiting = store.AcquireLockAsync("pool", options with { Value = "third" });
        await Until.TrueAsync("the third caller waits", async () => (await console.SendAsync("GET", "/v1/locks/pool"))["waiters"] == "1");
        var queuedAt = await LastSinceAsync();
        await using var tab = await console.OpenAsync("locks");

        await tab.ClickAsync("Show pool");

        await Expect(tab.Dialog.Locator("td .code")).ToHaveTextAsync(["<b>first", $"{Environment.MachineName}:{Environment.ProcessId}", "third"]);
        await Expect(tab.Dialog.Locator(".badge")).ToHaveTextAsync(["holds", "holds", "waits"]);
        await tab.AnswerAsync("Close");
        await first.DisposeAsync();
        await using var third = await waiting;
        await tab.ClickAsync("Show pool");
        await Expect(tab.Dialog.Locator(".badge")).ToHaveTextAsync(["holds", "holds"]);
        Assert.True(await LastSinceAsync() > queuedAt);

        async Task<DateTimeOffset> LastSinceAsync() =>
            (DateTimeOffset)JsonNode.Parse((await console.SendAsync("GET", "/v1/locks/pool?queue=true"))["queue"])!.AsArray()[^1]!["since"]!;
    }

    [BrowserFact]
    public async Task Backup_IsTakenRestoredAndVerified_AndItsDamageReachesTheOverview()
    {
        await console.ChangeAsync("PUT", "/v1/kv/saved", "1");
        await using var tab = await console.OpenAsync("backups");
        await tab.ClickAsync("Back up now");
        await Expect(tab.Field("Operations")).ToContainTextAsync("succeeded");
        await tab.ClickAsync("Restore to a time…");
        await tab.Field("Time").FillAsync("2020-01-01T00:00");
        await tab.Field("Keyspace").FillAsync("default");
        await tab.Field("New name").FillAsync("before");
        await tab.AnswerAsync("Continue");
        await tab.SeeAsync("The nearest intact backup is");

        // The next whole second is after the backup, and the store tolerates a time that is so little ahead.
        await tab.Field("Time").EvaluateAsync("at => { at.valueAsNumber = Math.ceil(Date.now() / 1000) * 1000 - new Date().getTimezoneOffset() * 60000; }");
        await tab.AnswerAsync("Continue");
        await tab.SeeAsync("The keyspace before gets the state of");
        await tab.AnswerAsync("Restore");
        await Expect(tab.Field("Operations")).ToContainTextAsync("Keyspace before: restored");

        // The store is shared, so the copy has a directory with object lock if the tests of files ran earlier.
        await console.ChangeAsync("DELETE", "/v1/keyspaces/before?force=true&destroy-locked-files=true");
        await tab.GoAsync("overview");
        await Expect(tab.Field("Backups")).ToContainTextAsync("Last one");

        Directory.Delete(Directory.GetDirectories(console.BackupFolder, "chunks", SearchOption.AllDirectories).Single(), recursive: true);
        await tab.GoAsync("backups");
        await tab.Main.GetByRole(AriaRole.Button, new() { Name = "Verify" }).ClickAsync();
        await Expect(tab.Field("main")).ToContainTextAsync("damaged");
        await tab.GoAsync("overview");
        await tab.SeeAsync("A backup in main is damaged");
        await tab.SeeAsync("The store works, but needs attention");
        await Expect(tab.Page).ToHaveTitleAsync("Needs attention · Overview · OrleansStore");

        await tab.GoAsync("backups");
        var delete = tab.Main.GetByRole(AriaRole.Button, new() { Name = "Delete" });
        await Expect(tab.Field("main")).ToContainTextAsync("damaged");
        await Expect(delete).ToHaveCountAsync(0);
        await tab.ClickAsync("Back up now");
        await delete.ClickAsync();
        await tab.AnswerAsync("Delete");
        await Expect(tab.Page).ToHaveTitleAsync("Backups · OrleansStore");
    }

    [BrowserFact]
    public async Task ResultOfARestore_StaysVisible_BehindManyScheduledBackups()
    {
        var operations = Enumerable.Range(0, 20).Select(static i => new
        {
            id = $"{i}", kind = i < 19 ? "backup" : "restore", scheduled = i < 19, state = "succeeded", started = "2027-01-05T14:31:00.000Z",
            notes = (string[])[$"Result {i}."],
        });
        await using var tab = await console.OpenAsync("overview");
        await tab.Page.RouteAsync("**/v1/backup-operations", route => route.FulfillAsync(new() { Json = new { operations } }));

        await tab.GoAsync("backups");

        await Expect(tab.Field("Operations")).ToContainTextAsync("Result 19.");
        await Expect(tab.Field("Operations")).Not.ToContainTextAsync("Result 3.");
    }

    [BrowserFact]
    public async Task EveryPage_FitsAPhone_AndTheThemeIsKept()
    {
        await console.ChangeAsync("PUT", $"/v1/kv/{new string('w', 1024)}", "1");
        await using var tab = await console.OpenAsync("overview");
        await tab.Page.SetViewportSizeAsync(360, 740);
        foreach (var link in await tab.Page.GetByLabel("Pages").GetByRole(AriaRole.Link).AllAsync())
        {
            await link.ClickAsync();
            await Expect(tab.Main.Locator("h1")).ToHaveTextAsync(await link.InnerTextAsync());
            await Expect(tab.Main).Not.ToContainTextAsync("Loading…");
            Assert.Equal((tab.Page.Url, 360), (tab.Page.Url, await tab.Page.EvaluateAsync<int>("document.documentElement.scrollWidth")));
        }

        await Expect(tab.Page.Locator("body")).ToHaveCSSAsync("background-color", "rgb(244, 245, 247)");
        await tab.ClickAsync("Theme: system");
        await tab.Page.Keyboard.PressAsync("Enter");
        await tab.Page.ReloadAsync();
        await Expect(tab.Page.Locator("body")).ToHaveCSSAsync("background-color", "rgb(14, 17, 22)");
    }

    [BrowserFact]
    public async Task Datacenters_ShowTablesAndTheErrorOfAWorker_AlsoOnAPhone()
    {
        var error = $"<b>{new string('e', 490)}";
        await using var tab = await console.OpenAsync("datacenters");
        await tab.Page.SetViewportSizeAsync(360, 740);
        var silos = JsonNode.Parse((await console.SendAsync("GET", "/v1/silos")).Body)!;
        var (tables, worker) = (silos["silos"]![0]!["tables"]!, silos["silos"]![0]!["workers"]![0]!);
        (tables["count"], tables["cacheHitRate"]) = (7, 0.875);
        (worker["failures"], worker["consecutiveFailures"], worker["lastFailure"], worker["lastError"]) = (1, 1, "2026-01-01T00:00:00.000Z", error);
        await tab.Page.RouteAsync("**/v1/silos", route => route.FulfillAsync(new() { ContentType = "application/json", Body = silos.ToJsonString() }));

        await Expect(tab.Main).ToContainTextAsync(error);
        await Expect(tab.Main).ToContainTextAsync("87.5 %");
        Assert.Equal(360, await tab.Page.EvaluateAsync<int>("document.documentElement.scrollWidth"));
    }

    [BrowserFact]
    public async Task Datacenters_ShowSilosAndWhyAMoveWaits_AlsoOnAPhone()
    {
        await using var tab = await console.OpenAsync("datacenters");
        await tab.Page.SetViewportSizeAsync(360, 740);
        var answer = JsonNode.Parse((await console.SendAsync("GET", "/v1/topology/silos")).Body)!;
        var added = answer["silos"]![0]!.DeepClone();
        (added["name"], added["state"], added["reachable"], added["waitsFor"]) = ("dc1-2", "draining", false, "<b>No silo has free space.");
        answer["silos"]!.AsArray().Add(added);
        await tab.Page.RouteAsync("**/v1/topology/silos", route => route.FulfillAsync(new() { ContentType = "application/json", Body = $"{answer}" }));

        await Expect(tab.Main).ToContainTextAsync("<b>No silo has free space.");
        await Expect(tab.Main).ToContainTextAsync("Declare lost");
        Assert.Equal(360, await tab.Page.EvaluateAsync<int>("document.documentElement.scrollWidth"));
    }

    [BrowserFact]
    public async Task Keyspace_GetsLocalReads_AndLosesThemAgain()
    {
        await console.ChangeAsync("PUT", "/v1/keyspaces/nearby", """{"buckets":1}""");
        await using var tab = await console.OpenAsync("keyspaces");
        await tab.ClickAsync("Edit nearby");
        await tab.Field("Linearizable reads").SelectOptionAsync("local");
        await tab.AnswerAsync("Save");
        await Expect(tab.Main).ToContainTextAsync("Linearizable reads: local");

        await tab.ClickAsync("Edit nearby");
        await tab.Field("Linearizable reads").SelectOptionAsync("");
        await tab.AnswerAsync("Save");
        await Expect(tab.Main).Not.ToContainTextAsync("Linearizable reads: local");
        Assert.DoesNotContain("local", (await console.SendAsync("GET", "/v1/keyspaces/nearby")).Body, StringComparison.Ordinal);
    }

    [BrowserFact]
    public async Task Keyspace_IsSplit_AndShowsItsProgress()
    {
        await console.ChangeAsync("PUT", "/v1/keyspaces/growing", """{"buckets":2}""");
        await using var tab = await console.OpenAsync("keyspaces");
        await tab.ClickAsync("Split growing");
        await Expect(tab.Field("Split automatically at")).ToHaveValueAsync("1 GiB");
        await tab.Field("Split automatically at").FillAsync("2 GiB");
        await tab.Field("Buckets").SelectOptionAsync("4");

        // The real split may end before the list is loaded.
        const string list = """{"keyspaces":[{"name":"growing","buckets":2,"primary":"ring","state":"active","splittingTo":4}]}""";
        await tab.Page.RouteAsync("**/v1/keyspaces", route => route.FulfillAsync(new() { ContentType = "application/json", Body = list }));
        await tab.AnswerAsync("Apply");

        await Expect(tab.Main).ToContainTextAsync("Splitting: 4 of 4 buckets.");
        Assert.Contains("\"splitBytes\":2147483648", (await console.SendAsync("GET", "/v1/keyspaces/growing")).Body, StringComparison.Ordinal);
    }
}
