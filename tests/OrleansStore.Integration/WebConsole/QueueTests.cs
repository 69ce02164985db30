using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace OrleansStore.Integration.WebConsole;

[Collection(ConsoleTests.Name), Trait("Category", "Slow")]
public sealed class QueueTests(ConsoleFixture console)
{
    private const string Hostile = "<img src=x onerror=alert(1)>";

    [BrowserFact]
    public async Task Pages_ShowHostileTextAsText_AndDoNotWaitForTheCounts()
    {
        const string Name = $"shown/{Hostile}?#%41+&";
        var queue = $"/v1/queues/{Uri.EscapeDataString(Name)}";
        await AddDeadJobAsync(queue, $"id {Hostile}", $"error {Hostile}\n</pre>");
        await console.ChangeAsync("PUT", $"/v1/kv/{Uri.EscapeDataString(Name)}/@queue/waiting/20200101T000000.0000000Z-1", """{"value":1}""");
        await console.ChangeAsync("PUT", $"{queue}/schedules/{Uri.EscapeDataString(Hostile)}", """{"value":2,"cron":"0 12 15 6 *"}""");
        await using var tab = await console.OpenAsync("locks");
        var counting = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await tab.Page.RouteAsync(url => new Uri(url).Segments is [_, "v1/", "queues/", _], async route =>
        {
            await counting.Task;
            await route.ContinueAsync();
        });

        await tab.GoAsync("queues?prefix=shown/");
        await Expect(tab.Main.Locator("tbody td")).ToHaveTextAsync([Name, "…", "…", "…", "…", "…"]);
        await tab.Link(Name).ClickAsync();
        await tab.Link("Dead").ClickAsync();
        await tab.ClickAsync($"Show id {Hostile}");
        await Expect(tab.Dialog.Locator("pre")).ToHaveTextAsync(["12345678901234567891", $"error {Hostile} </pre>"]);
        await Expect(tab.Field("Schedules").Locator("tbody td")).ToContainTextAsync([Hostile, "0 12 15 6 * in UTC", "2", "-06-1"]);
        await Expect(tab.Page.Locator("img[src=x]")).ToHaveCountAsync(0);
        await tab.AnswerAsync("Close");
        await Expect(tab.Field("Counts")).ToContainTextAsync("Loading");

        counting.SetResult();

        await Expect(tab.Field("Counts").Locator("dl")).ToHaveTextAsync(new Regex("^Due1Delayed0Running0Dead1Oldest due job[0-9]{4,} d$"));
        await tab.GoAsync("queues?prefix=shown/");
        await Expect(tab.Main.Locator("tbody tr")).ToHaveTextAsync(new Regex("&1001[0-9]{4,} d$"));
    }

    [BrowserFact]
    public async Task Jobs_AreRetriedAndCancelled_WithTheKeyboardAlone()
    {
        const string Queue = "/v1/queues/typed";
        foreach (var id in (string[])["a", "b", "c", "d"])
        {
            await AddDeadJobAsync(Queue, id, "no paper");
        }

        await using var tab = await console.OpenAsync("queues?prefix=typed");
        await PressAsync(tab, tab.Link("typed"));
        await PressAsync(tab, tab.Link("Dead"));

        // The focus of a question starts on the button that changes nothing.
        await PressAsync(tab, tab.Button("Cancel all"));
        await Expect(tab.Dialog).ToContainTextAsync("Cancel all dead jobs?");
        await tab.Page.Keyboard.PressAsync("Enter");
        await ChangeAsync("Cancel a", "Cancel the job", due: 0, dead: 3);
        await ChangeAsync("Retry b", "Retry the job", due: 1, dead: 2);
        await ChangeAsync("Retry all", "Retry all dead jobs", due: 3, dead: 0);
        await Expect(tab.Button("Retry all")).ToHaveCountAsync(0);
        await PressAsync(tab, tab.Link("Due"));
        await ChangeAsync("Cancel all", "Cancel all due jobs", due: 0, dead: 0);

        await tab.GoAsync("keys?view=deleted&prefix=typed/");
        await tab.SeeAsync("part of a queue");
        await Expect(tab.Main.Locator("tbody button")).ToHaveCountAsync(0);

        async Task ChangeAsync(string button, string answer, int due, int dead)
        {
            await Expect(tab.Page.Locator("dialog")).ToHaveCountAsync(0);
            await PressAsync(tab, tab.Button(button));
            await PressAsync(tab, tab.Button(answer));
            await Expect(tab.Field("Counts")).ToContainTextAsync($"Due{due}Delayed0Running0Dead{dead}Oldest");
            await Expect(tab.Field("Jobs").Locator("tbody tr")).ToHaveCountAsync(dead);
            await Expect(tab.Main.Locator("a[aria-current]")).ToBeFocusedAsync();
        }
    }

    [BrowserFact]
    public async Task CancelAll_StopsAfterTheRunningRequest_WhenItsDialogIsClosed()
    {
        var jobs = Enumerable.Range(0, 300).Select(number => $"/v1/kv/halted/@queue/waiting/20200101T000000.0000000Z-{number}");
        await Parallel.ForEachAsync(jobs, async (path, _) => await console.ChangeAsync("PUT", path, """{"value":1}"""));
        await using var tab = await console.OpenAsync("queues?name=halted&state=due");
        var (sent, closed) = (new TaskCompletionSource(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        await tab.Page.RouteAsync(url => new Uri(url).Segments is [.., "cancel"], async route =>
        {
            sent.TrySetResult();
            await closed.Task;
            await route.ContinueAsync();
        });

        await tab.ClickAsync("Cancel all");
        await tab.Button("Cancel all due jobs").ClickAsync();
        await sent.Task.WaitAsync(TimeSpan.FromMinutes(1));
        await tab.Dialog.GetByRole(AriaRole.Button, new() { Name = "Cancel", Exact = true }).ClickAsync();
        await Expect(tab.Page.Locator("dialog")).ToHaveCountAsync(0);
        closed.SetResult();

        // One request cancels 64 jobs.
        await Expect(tab.Field("Counts")).ToContainTextAsync("Due236Delayed0");
    }

    [BrowserFact]
    public async Task List_ShowsAllQueues_WhenABrowserCannotAddressOne()
    {
        await console.ChangeAsync("PUT", "/v1/kv/.%2F@queue/waiting/20200101T000000.0000000Z-1", """{"value":1}""");
        await console.ChangeAsync("POST", "/v1/queues/.dotted/jobs", """{"value":1}""");

        await using var tab = await console.OpenAsync("queues?prefix=.");

        await Expect(tab.Main.Locator("tbody tr")).ToHaveTextAsync([new Regex(@"^\.unknown"), new Regex(@"^\.dotted1000")]);
    }

    [BrowserFact]
    public async Task Changes_AreOffered_OnlyWithTheRightToWriteTheQueue()
    {
        await AddDeadJobAsync("/v1/queues/team%2Fown", "mine", "no paper");
        await AddDeadJobAsync("/v1/queues/team%2Fother", "theirs", "no paper");
        var token = await console.CreateUserAsync("team", """{"rules":[{"prefix":"team/","rights":["read"]},{"prefix":"team/own/","rights":["write"]}]}""");
        await using var tab = await console.OpenLoggedOutAsync("queues?name=team/other&state=dead");

        await tab.LogInAsync(token);

        await Expect(tab.Button("Show theirs")).ToBeVisibleAsync();
        await Expect(tab.Field("Jobs").Locator("button")).ToHaveTextAsync(["Show"]);
        await tab.GoAsync("queues?name=team/own&state=dead");
        await Expect(tab.Field("Jobs").Locator("button")).ToHaveTextAsync(["Retry all", "Cancel all", "Show", "Retry", "Cancel"]);
    }

    /// <summary>Reaches a control with the tab key, and presses it. After a link, it waits for the new page.</summary>
    private static async Task PressAsync(ConsoleTab tab, ILocator control)
    {
        for (var steps = 0; !await control.EvaluateAsync<bool>("control => control === document.activeElement"); steps++)
        {
            Assert.True(steps < 100, $"The tab key does not reach {control}.");
            await tab.Page.Keyboard.PressAsync("Tab");
        }

        var isLink = await control.EvaluateAsync<bool>("control => control.tagName === 'A'");
        await tab.Page.Keyboard.PressAsync("Enter");
        await (isLink ? Expect(tab.Main.Locator("h1")).ToBeFocusedAsync() : Task.CompletedTask);
    }

    private async Task AddDeadJobAsync(string queue, string id, string error)
    {
        await console.ChangeAsync("POST", $"{queue}/jobs", JsonSerializer.Serialize(new { value = 12345678901234567891, id }));
        var key = JsonNode.Parse((await console.ChangeAsync("POST", $"{queue}/claim", """{"wait":"20s"}""")).Body)!["jobs"]![0]!["key"]!.ToString();
        await console.ChangeAsync("POST", $"{queue}/fail", JsonSerializer.Serialize(new { key, error, permanent = true }));
    }
}
