using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.TestingHost;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Hosting;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Audit;
using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Access;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Status;

namespace OrleansStore.Grains.Tests.Access;

/// <summary>A cluster of one silo in mode on, with a few users. Its tests run one after another, so each may change the mode for a while.</summary>
public sealed class ProtectedCluster : IAsyncLifetime, IRootTokenSource, IAuditLog, IDisposable
{
    public const string Keyspace = "other";

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(30);

    private readonly TestFolder _folder = new();
    private readonly string _rootToken = AccessTokens.Create();
    private InProcessTestCluster _cluster = null!;

    /// <summary>The token of each user, by name.</summary>
    public Dictionary<string, string> Tokens { get; } = [];

    public IClusterClient Client => _cluster.Client;

    public IServiceProvider Silo => _cluster.Silos[0].ServiceProvider;

    internal ConcurrentQueue<AuditEvent> Audit { get; } = new();

    internal LeakDetector Leaks { get; } = new();

    TokenHash? IRootTokenSource.Hash => TokenHash.Of(_rootToken);

    private StoreEngine Engine => Silo.GetRequiredService<StoreEngine>();

    public async Task InitializeAsync()
    {
        var builder = new InProcessTestClusterBuilder(1);
        builder.Options.ConfigureFileLogging = false;
        builder.ConfigureHost(host => host.Logging.ClearProviders().AddProvider(Leaks).SetMinimumLevel(LogLevel.Trace));
        builder.ConfigureSilo((_, silo) => silo.AddIncomingGrainCallFilter(Leaks).AddOrleansStore(store =>
        {
            (store.Datacenter, store.DataDirectory, store.BucketCount) = ("dc1", _folder.Path, 2);
            store.Router = new RouterOptions { Access = new AccessOptions { RootToken = this, AuditLog = this } };
        }));
        _cluster = builder.Build();
        await _cluster.DeployAsync();
        await Until.TrueAsync("the store is ready", () => Engine.Store.NotReadyReason is null);
        await Engine.Store.PutKeyspaceAsync(new KeyspaceWish(Keyspace) { Buckets = 1 }, CancellationToken.None);
        await Until.TrueAsync("the table of users can be read", () => Engine.Access!.RefreshAsync(isUrgent: true));

        await AddUserAsync("reader", StoreRights.None, AccessRule.Of("a/", KeyRights.Read));
        await AddUserAsync("owner", StoreRights.None, AccessRule.Of("a/", KeyRights.Write | KeyRights.Lock));
        await AddUserAsync("neighbour", StoreRights.None, AccessRule.Of("b/", KeyRights.Write | KeyRights.Lock));
        await AddUserAsync("frontend", StoreRights.Impersonate);
        await AddUserAsync("administrator", StoreRights.Admin);
        await SetModeAsync(AccessMode.On);
    }

    /// <summary>Creates a user with a role of the same name, and a token.</summary>
    public async Task<IssuedCredential> AddUserAsync(string name, StoreRights rights, params AccessRule[] rules)
    {
        await AsRootAsync(new PutRoleRequest(new AccessRole($"{name}-role") { Rights = rights, Rules = [.. rules] }, mustBeNew: true));
        await AsRootAsync(new PutUserRequest(name, [$"{name}-role"], mustBeNew: true));
        var issued = await AsRootAsync(new CreateCredentialRequest(new CredentialSpec(name)));
        Tokens[name] = issued.Token!;
        return issued;
    }

    /// <summary>Runs a part of a test in another mode.</summary>
    public async Task InModeAsync(AccessMode mode, Func<Task> test)
    {
        await SetModeAsync(mode);
        try
        {
            await test();
        }
        finally
        {
            await SetModeAsync(AccessMode.On);
        }
    }

    /// <summary>Returns the store that <c>AddOrleansStoreClient</c> gives a cluster client or a grain of the silo.</summary>
    public IStore Store(bool isInSilo, string? token = null, Func<CancellationToken, ValueTask<string>>? provider = null)
    {
        var services = isInSilo
            ? new ServiceCollection().AddSingleton(Silo.GetRequiredService<IStoreRouter>())
            : new ServiceCollection().AddSingleton<IGrainFactory>(Client);
        services.AddOrleansStoreClient(options => (options.Token, options.TokenProvider, options.Timeout) = (token, provider, CallTimeout));
        using var built = services.BuildServiceProvider();
        return built.GetRequiredService<IStore>();
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    public void Dispose() => _folder.Dispose();

    void IRootTokenSource.Reload()
    {
        // The token is in memory and never changes.
    }

    void IAuditLog.Write(AuditEvent entry) => Audit.Enqueue(entry);

    internal async Task<T> AsRootAsync<T>(StoreRequest<T> request)
    {
        var root = await Engine.Access!.Authenticator.AuthenticateTokenAsync(_rootToken, CancellationToken.None);
        return await Engine.Store.ExecuteAsync(request, new Service.RequestContext(CallTimeout, root), CancellationToken.None);
    }

    private async Task SetModeAsync(AccessMode mode)
    {
        await AsRootAsync(new SetAccessModeRequest(mode));
        await Until.TrueAsync($"the silo is in mode {mode}", () => Engine.Access!.Mode == mode);
    }
}
