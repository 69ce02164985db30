using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace OrleansStore.Integration.WebConsole;

/// <summary>The console of stores that are set up in other ways. Each test starts one process.</summary>
[Collection(ConsoleTests.Name), Trait("Category", "Slow")]
public sealed class DeploymentTests(ConsoleFixture console) : IDisposable
{
    private readonly TestFolder _folder = new();

    private static string OneDatacenter => $"--datacenter dc1 --http 127.0.0.1:0 --peers dc1=127.0.0.1:{FreePorts.Take()} --buckets 2";

    public void Dispose() => _folder.Dispose();

    [BrowserFact]
    public async Task OverHttps_AUserLogsInWithATokenOfOpenIdConnect()
    {
        using var authority = new TestAuthority();
        var (chain, key) = authority.Issue("localhost");
        await File.WriteAllTextAsync(_folder.Child("http.pem"), chain);
        await File.WriteAllTextAsync(_folder.Child("http.key"), key);
        await using var issuer = new TestIssuer();
        await issuer.StartAsync();
        await using var server = new SiloRun(
            _folder.Path,
            $"{OneDatacenter} {console.AccessFlags} --http-certificate http.pem --http-key http.key --oidc-issuer {issuer.Url} "
                + $"--oidc-audience {TestIssuer.Audience}");
        await using var tab = await console.OpenLoggedOutAsync("access", (await server.ReadyAsync(1))[0]);
        await tab.LogInAsync(console.RootToken);
        await tab.ClickAsync("New user…");
        await tab.Field("Name").FillAsync("ada");
        await tab.Field("admin").CheckAsync();
        await tab.AnswerAsync("Create");
        await Expect(tab.Button("Edit user ada")).ToBeVisibleAsync();
        await tab.ClickAsync("New credential…");
        await tab.Field("User").SelectOptionAsync("ada");
        await tab.Field("Kind").SelectOptionAsync("openid");
        await tab.Field("Subject").FillAsync("subject-1");
        await tab.AnswerAsync("Create");
        await tab.SeeAsync("Created the credential.");
        await tab.ClickAsync("Log out root");

        await tab.Field("Token").FillAsync(issuer.Sign(issuer.ClaimsOf("stranger")));
        await tab.AnswerAsync("Log in");
        await Expect(tab.Dialog.GetByRole(AriaRole.Alert)).ToBeVisibleAsync();
        await tab.LogInAsync(issuer.Sign(issuer.ClaimsOf("subject-1")));
        await tab.Page.ReloadAsync();

        await Expect(tab.Button("Log out ada")).ToBeVisibleAsync();
        Assert.StartsWith("https:", tab.Page.Url, StringComparison.Ordinal);
        Assert.True(Assert.Single(await tab.Page.Context.CookiesAsync()) is { Secure: true, HttpOnly: true });
        await UploadAndDownloadAsync(tab);
    }

    [BrowserFact]
    public async Task BehindAPathPrefix_ALoginAWatchAndFilesWork()
    {
        await using var proxy = await ReverseProxy.StartAsync(console.Store.Clients[0].Address, "/tools/store/");
        await using var tab = await console.OpenLoggedOutAsync("overview", proxy.Address);
        await tab.Page.GotoAsync($"{proxy.Address}console");
        await tab.LogInAsync(console.RootToken);
        await tab.SeeAsync("3 of 3 datacenters ready");
        await Expect(tab.Main.Locator("canvas")).ToHaveCountAsync(2);

        await tab.GoAsync("watch?prefix=proxied/");
        await tab.SeeAsync("Live");
        await console.ChangeAsync("PUT", "/v1/kv/proxied/a", "1");
        await Expect(tab.Link("proxied/a")).ToBeVisibleAsync();
        await UploadAndDownloadAsync(tab);
    }

    [BrowserFact]
    public async Task FromATargetOnS3_DefaultIsRestoredInPlace_AndACancelledRestoreIsReported()
    {
        using var s3 = console.ConnectToS3();
        await s3.PutBucketAsync("backups");
        await using var target = await ReverseProxy.StartAsync(console.S3Address);
        await using var server = new SiloRun(
            _folder.Path,
            $"{OneDatacenter} --backup-target far=s3://backups/nightly --backup-s3-endpoint {target.Address}",
            ("AWS_ACCESS_KEY_ID", ConsoleFixture.S3KeyId), ("AWS_SECRET_ACCESS_KEY", ConsoleFixture.S3Secret), ("AWS_EC2_METADATA_DISABLED", "true"));
        using var store = new StoreClient((await server.ReadyAsync(1))[0]);
        await store.SendAsync("PUT", "/v1/kv/order", "piano");
        await using var tab = await console.OpenLoggedOutAsync("backups", store.Address);
        await tab.SeeAsync("s3://backups/nightly");
        await tab.ClickAsync("Back up now");
        await Expect(tab.Field("Operations")).ToContainTextAsync("succeeded");
        await store.SendAsync("PUT", "/v1/kv/later", "1");

        // The target stops answering once the restore has closed the keyspace.
        target.Before = async http => await Task.Delay(await IsLoadingAsync(http) ? Timeout.Infinite : 0, http.RequestAborted);
        await RestoreAsync();
        await tab.SeeAsync("A restore has closed default.");
        await tab.Field("Operations").GetByRole(AriaRole.Button, new() { Name = "Cancel" }).ClickAsync();
        await tab.AnswerAsync("Cancel the restore");
        await tab.SeeAsync("Cancelled the operation.");
        await tab.GoAsync("overview");
        await tab.SeeAsync("Keyspace default is closed for a restore");
        await tab.SeeAsync("ostore restore --abort");
        await Expect(tab.Page).ToHaveTitleAsync("Needs attention · Overview · OrleansStore");

        target.Before = null;
        await tab.GoAsync("backups");
        await tab.ClickAsync("Give up the restore…");
        await tab.AnswerAsync("Give up");
        await Expect(tab.Field("Operations")).ToContainTextAsync("The keyspace default is open again");
        await store.SendAsync("PUT", "/v1/kv/later", "2");
        await RestoreAsync();
        await Expect(tab.Field("Operations")).ToContainTextAsync("Keyspace default: restored 1 records");
        Assert.Equal("piano", (await store.SendAsync("GET", "/v1/kv/order")).Body);
        Assert.Equal(HttpStatusCode.NotFound, (await store.SendAsync("GET", "/v1/kv/later")).Status);

        async Task<bool> IsLoadingAsync(HttpContext http) => http.Request.Path.Value!.Contains("/chunks/", StringComparison.Ordinal)
            && (await store.SendAsync("GET", "/v1/keyspaces/default"))["state"] == "restoring";

        async Task RestoreAsync()
        {
            await tab.Main.GetByRole(AriaRole.Button, new() { Name = "Restore 2" }).ClickAsync();
            await tab.AnswerAsync("Continue");
            await tab.SeeAsync("The keyspace default is not empty.");
            await tab.Field("Replace existing keyspaces").CheckAsync();
            await tab.AnswerAsync("Continue");
            await tab.SeeAsync("Missing users and roles are added, without their credentials. Existing ones stay as they are.");
            await tab.Field("Type replace to confirm").FillAsync("replace");
            await tab.AnswerAsync("Restore");
        }
    }

    private static async Task UploadAndDownloadAsync(ConsoleTab tab)
    {
        await tab.GoAsync("files?prefix=deployed/");
        await tab.UploadAsync("a.txt", [65]);
        await tab.Link("a.txt").ClickAsync();
        Assert.Equal([65], (await tab.DownloadAsync()).Bytes);
    }
}
