using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests.Access;

/// <summary>A store with access control on, behind a <see cref="TestHost"/>.</summary>
public class AccessFixture : StoreFixture
{
    private int _users;

    public AccessFixture() => (Names, BucketCount, Mode, ServesHttp) = (["secured"], 2, AccessMode.On, false);

    /// <summary>A facade that never limits failures.</summary>
    internal TestHost Host { get; private set; } = null!;

    internal (string Name, string Value) Root => Bearer(RootToken);

    internal static (string Name, string Value) Bearer(string token) => ("Authorization", $"Bearer {token}");

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        Host = await TestHost.StartAsync(Store, new() { MaxAuthenticationFailures = 1_000_000 });
        await AdministerAsync("PUT", "/v1/access/roles/empty", "{}");
    }

    public override async Task DisposeAsync()
    {
        await Host.DisposeAsync();
        await base.DisposeAsync();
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
        string? found = null;
        await Until.TrueAsync($"the audit log has a line with {text}", async () =>
            (found = (await ReadAuditLogAsync()).Split('\n')[..^1].LastOrDefault(line => line.Contains(text, StringComparison.Ordinal))) is not null);
        return found!;
    }
}

/// <summary>A user and its only credential.</summary>
internal sealed record TestUser(string Name, string CredentialId, string Token)
{
    public (string Name, string Value) Header => AccessFixture.Bearer(Token);
}
