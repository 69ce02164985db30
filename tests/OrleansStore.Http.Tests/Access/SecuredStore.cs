using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Datacenters.Links;
using OrleansStore.Embedded;
using OrleansStore.Http.Tests.Support;
using OrleansStore.Service;

namespace OrleansStore.Http.Tests.Access;

/// <summary>A real store of one datacenter in mode on, with a root token and an audit log.</summary>
public sealed class SecuredStore : IAsyncLifetime
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("access");
    private readonly string _rootToken = AccessTokens.Create();
    private EmbeddedDatacenter _datacenter = null!;
    private int _users;

    internal AccessMode Mode { get; init; } = AccessMode.On;

    /// <summary>The name of the datacenter. Stores of one name in one process share their metrics, so a test of metrics needs its own.</summary>
    internal string Name { get; init; } = "secured";

    internal IStoreService Store => _datacenter.Store;

    /// <summary>A facade that never limits failures.</summary>
    internal TestHost Host { get; private set; } = null!;

    internal (string Name, string Value) Root => Bearer(_rootToken);

    private string AuditFile => Path.Combine(_folder.FullName, "audit.log");

    internal static (string Name, string Value) Bearer(string token) => ("Authorization", $"Bearer {token}");

    public async Task InitializeAsync()
    {
        var rootFile = Path.Combine(_folder.FullName, "root");
        await File.WriteAllTextAsync(rootFile, $"{TokenHash.Of(_rootToken)}\n");
        var options = new EmbeddedOptions
        {
            Datacenter = Name,
            Peers = new Dictionary<string, PeerEndpoint> { [Name] = new("127.0.0.1", FindFreePort()) },
            DataDirectory = _folder.FullName,
            BucketCount = 2,
            Access = new() { Mode = Mode, RootTokenFile = rootFile, AuditLogFile = AuditFile },
        };
        _datacenter = await EmbeddedDatacenter.StartAsync(options, NullLoggerFactory.Instance, TimeProvider.System);
        Host = await TestHost.StartAsync(Store, new() { MaxAuthenticationFailures = 1_000_000, DefaultTimeout = TimeSpan.FromSeconds(30) });
        for (var i = 0; (await Host.SendAsync("PUT", "/v1/access/roles/empty", "{}", Root)) is { Status: >= 300 } reply; i++)
        {
            Assert.True(i < 1200, reply.Text);
            await Task.Delay(50);
        }
    }

    public async Task DisposeAsync()
    {
        await Host.DisposeAsync();
        await _datacenter.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    /// <summary>Sends a request with the root token, which must succeed.</summary>
    internal async Task<TestReply> AdministerAsync(string method, string path, string? body = null)
    {
        var reply = await Host.SendAsync(method, path, body, Root);
        Assert.True(reply.Status < 300, reply.Text);
        return reply;
    }

    /// <summary>Creates a user with a role of the same name, and one credential.</summary>
    /// <param name="role">The body of the role.</param>
    /// <param name="credential">Further members of the credential's body, each after a comma.</param>
    internal async Task<TestUser> CreateUserAsync(string role = """{"rules":[{"prefix":"","rights":["write"]}]}""", string credential = "")
    {
        var name = $"user{Interlocked.Increment(ref _users)}";
        await AdministerAsync("PUT", $"/v1/access/roles/{name}", role);
        await AdministerAsync("PUT", $"/v1/access/users/{name}", $$"""{"roles":["{{name}}"]}""");
        var created = await AdministerAsync("POST", "/v1/access/credentials", $$"""{"user":"{{name}}"{{credential}}}""");
        return new(name, created.Member("id")!, created.Member("token") ?? "");
    }

    internal Task RevokeAsync(TestUser user) => AdministerAsync("DELETE", $"/v1/access/credentials/{user.CredentialId}");

    /// <summary>Waits until the audit log has a line with a text, and returns that line.</summary>
    internal async Task<string> AwaitAuditAsync(string text)
    {
        for (var i = 0; ; i++)
        {
            using var reader = new StreamReader(new FileStream(AuditFile, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
            if ((await reader.ReadToEndAsync()).Split('\n')[..^1].LastOrDefault(line => line.Contains(text, StringComparison.Ordinal)) is { } found)
            {
                return found;
            }

            Assert.True(i < 3000, $"The audit log has no line with {text}.");
            await Task.Delay(20);
        }
    }

    private static int FindFreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}

/// <summary>A user and its only credential.</summary>
internal sealed record TestUser(string Name, string CredentialId, string Token)
{
    public (string Name, string Value) Header => SecuredStore.Bearer(Token);
}

/// <summary>The tests that share one <see cref="SecuredStore"/>.</summary>
[CollectionDefinition(Name)]
public sealed class SecuredStoreTests : ICollectionFixture<SecuredStore>
{
    public const string Name = "Secured store";
}
