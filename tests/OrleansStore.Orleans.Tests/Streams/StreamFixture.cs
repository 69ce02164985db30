using OrleansStore.Client;

namespace OrleansStore.Orleans.Tests.Streams;

/// <summary>A store of three datacenters with access control, and a cluster that has only the rights that the manual names.</summary>
public sealed class StreamFixture : StoreFixture
{
    public const string Collection = "streams";

    private static readonly string[] Keyspaces = ["quota", "split"];

    private string _token = "";

    public StreamFixture() => (Names, BucketCount, Mode) = (["dc1", "dc2", "dc3"], 2, AccessMode.On);

    internal StreamCluster Cluster { get; private set; } = null!;

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        const KeyRights Rights = KeyRights.Read | KeyRights.Write;
        AccessRule[] rules = [new("*", "orleans/streams/shared/"u8.ToArray(), Rights), new("*", "orleans/state/"u8.ToArray(), Rights)];
        await Administrator.Access.CreateRoleAsync(new AccessRole("streams") { Rules = [.. rules] });
        await Administrator.Access.CreateUserAsync("application", ["streams"]);
        _token = (await Administrator.Access.CreateCredentialAsync("application")).Token!;
        await Task.WhenAll(Keyspaces.Select(name => Administrator.CreateKeyspaceAsync(name, new KeyspaceOptions { Buckets = 2 }).AsTask()));
        Cluster = await StartClusterAsync(
            "main", datacenter: 0, ["events", StreamCluster.Batched, StreamCluster.Skipping, "brief", "forbidden", "pair", .. Keyspaces]);
    }

    public override async Task DisposeAsync()
    {
        await Cluster.DisposeAsync();
        await base.DisposeAsync();
    }

    internal Task<StreamCluster> StartClusterAsync(string service, int datacenter, params string[] providers) => StreamCluster.StartAsync(
        service,
        (provider, options) =>
        {
            options.Client = StreamCluster.ClientOf(Addresses[datacenter], _token);
            options.Keyspace = Keyspaces.Contains(provider) ? provider : null;
            options.SharedName = provider == "forbidden" ? "foreign" : options.SharedName;
            options.Retention = provider is "brief" or "quota" ? TimeSpan.FromSeconds(1) : options.Retention;
        },
        providers);

    internal async Task<List<StoreItem>> ListAsync(string provider, string kind) =>
        await Administrator.ScanAsync($"orleans/streams/shared/{provider}/").Where(item => item.Key.GetText().Contains($"}}/{kind}")).ToListAsync();
}

[CollectionDefinition(StreamFixture.Collection)]
public sealed class StreamCollection : ICollectionFixture<StreamFixture>;
