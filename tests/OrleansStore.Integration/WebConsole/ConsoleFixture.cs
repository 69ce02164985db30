using System.Buffers.Text;
using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using Amazon.Runtime;
using Amazon.S3;
using Microsoft.Playwright;

namespace OrleansStore.Integration.WebConsole;

/// <summary>One browser, and one store of three Orleans processes with access control, for all tests of the console.</summary>
public sealed class ConsoleFixture : IAsyncLifetime, IDisposable
{
    public const string S3KeyId = "console";
    public const string S3Secret = "console-secret";

    private readonly TestFolder _folder = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private IPlaywright? _playwright;
    private IBrowser? _browser;
    private IBrowserContext? _administrator;

    public string RootToken { get; } = "ost_" + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32));

    public string BackupFolder => _folder.Child("backups");

    /// <summary>The S3 port of the first datacenter.</summary>
    public Uri S3Address { get; } = new($"http://127.0.0.1:{FreePorts.Take()}");

    /// <summary>The flags for a store with access control and this root token.</summary>
    internal string AccessFlags => $"--access on --root-token-file {_folder.Child("root-token")}";

    internal ProcessGroup Store { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        if (BrowserFactAttribute.SkipReason is not null)
        {
            return;
        }

        var tokenFile = _folder.Child("root-token");
        await File.WriteAllTextAsync(tokenFile, $"sha256:{Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(RootToken)))}\n");
        Store = await OrleansProcesses.StartAsync(name => $"--buckets 4 {AccessFlags} --backup-target main=file:{BackupFolder}"
            + (name == "dc1" ? $" --s3 {S3Address.Authority} --s3-key {S3KeyId}:{S3Secret}" : ""));
        _playwright = await Playwright.CreateAsync();
        _browser = await _playwright.Chromium.LaunchAsync(new() { ExecutablePath = BrowserFactAttribute.Browser, Args = ["--disable-quic", "--disable-gpu"] });
        Assertions.SetDefaultExpectTimeout(ConsoleTab.TimeoutMs);
        _http.BaseAddress = Store.Clients[0].Address;
        _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", RootToken);

        // The tests decide which backups exist.
        await ChangeAsync("DELETE", "/v1/backup-schedules/main");
        await using var tab = await OpenLoggedOutAsync("access");
        await tab.LogInAsync(await CreateUserAsync("alice", """{"rights":["admin"]}"""));
        _administrator = tab.Page.Context;
    }

    public async Task DisposeAsync()
    {
        await (_browser?.CloseAsync() ?? Task.CompletedTask);
        await (Store?.DisposeAsync() ?? default);
    }

    public void Dispose()
    {
        _playwright?.Dispose();
        _http.Dispose();
        _folder.Dispose();
    }

    /// <summary>Sends a request with the root token.</summary>
    internal Task<Answer> SendAsync(string method, string path, string? body = null, params (string Name, string Value)[] headers) =>
        Store.Clients[0].SendAsync(method, path, body, [("Authorization", $"Bearer {RootToken}"), .. headers]);

    /// <summary>As <see cref="SendAsync"/>, for a request that must succeed.</summary>
    internal async Task<Answer> ChangeAsync(string method, string path, string? body = null, params (string Name, string Value)[] headers)
    {
        var answer = await SendAsync(method, path, body, headers);
        Assert.True(answer.Status < HttpStatusCode.Ambiguous, $"{method} {path}: {answer}");
        return answer;
    }

    internal Task<byte[]> ReadBytesAsync(string path) => _http.GetByteArrayAsync(new Uri(path, UriKind.Relative));

    internal AmazonS3Client ConnectToS3() =>
        new(new BasicAWSCredentials(S3KeyId, S3Secret), new AmazonS3Config { ServiceURL = S3Address.AbsoluteUri, ForcePathStyle = true });

    /// <summary>Creates a user with a role of the same name, and returns a token.</summary>
    internal async Task<string> CreateUserAsync(string name, string role)
    {
        await ChangeAsync("PUT", $"/v1/access/roles/{name}", role);
        await ChangeAsync("PUT", $"/v1/access/users/{name}", $$"""{"roles":["{{name}}"]}""");
        return (await ChangeAsync("POST", "/v1/access/credentials", $$"""{"user":"{{name}}"}"""))["token"];
    }

    /// <summary>Opens a page of the console in the profile of an administrator. Tests share it, so that the scripts stay cached.</summary>
    internal Task<ConsoleTab> OpenAsync(string page, int datacenter = 0) => ConsoleTab.OpenAsync(_administrator!, Store.Clients[datacenter].Address, page);

    /// <summary>Opens a page of the console in a new profile, which accepts the certificates of tests. The address may be that of another store.</summary>
    internal async Task<ConsoleTab> OpenLoggedOutAsync(string page, Uri? address = null) =>
        await ConsoleTab.OpenAsync(await _browser!.NewContextAsync(new() { IgnoreHTTPSErrors = true }), address ?? Store.Clients[0].Address, page);
}

[CollectionDefinition(Name)]
public sealed class ConsoleTests : ICollectionFixture<ConsoleFixture>
{
    public const string Name = "Web console";
}
