using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using Orleans.Storage;
using OrleansStore.Client;
using OrleansStore.Orleans.State;
using OrleansStore.Orleans.Tests.Support;
using OrleansStore.Storage.Testing.Postgres;

namespace OrleansStore.Orleans.Tests;

/// <summary>Microsoft's provider writes the rows, <c>ostore import</c> copies them, and our provider reads them.</summary>
[Collection(StoreSilo.Collection), Trait("Category", "Slow")]
public sealed class AdoNetImportTests(StoreSilo silo)
{
    private const string Prefix = "orleans/state/shop/imported/";

    // The table stores several of the string keys as numbers, from which they cannot be restored.
    private static readonly IdSpan[] Keys =
    [
        GrainIdKeyExtensions.CreateIntegerKey(0), GrainIdKeyExtensions.CreateIntegerKey(-1), GrainIdKeyExtensions.CreateIntegerKey(42, "eu"),
        GrainIdKeyExtensions.CreateGuidKey(Guid.NewGuid()), GrainIdKeyExtensions.CreateGuidKey(Guid.NewGuid(), "a/b+c"),
        .. ((string[])["alice", "ada", "007", "5", "5+", "x+y", "é/z", new('k', 500), Guid.NewGuid().ToString("N").ToUpperInvariant()]).Select(IdSpan.Create),
    ];

    private static readonly GrainId Large = GrainId.Create("cart", "large");
    private static readonly GrainId Cleared = GrainId.Create("cart", "cleared");

    [PostgresFact]
    public async Task Import_MovesEveryState_AndRefusesWhatIsUnsafe()
    {
        await using var postgres = await PostgresServer.StartAsync();
        var database = await postgres.CreateEmptyAsync("grains");
        Assert.Contains("Name the database of the ADO.NET provider", await ImportAsync(1, database));
        await postgres.ExecuteAsync("grains", await File.ReadAllTextAsync(Repository.PathOf("tests/OrleansStore.Orleans.Tests/Support/adonet.sql")));
        await WriteRowsAsync(database);
        var storage = silo.StorageOn(silo.Http, "imported");

        await postgres.ExecuteAsync("grains", "INSERT INTO OrleansStorage SELECT * FROM OrleansStorage WHERE GrainIdExtensionString = 'alice'");
        Assert.Contains("alice", await ImportAsync(1, database));
        Assert.Empty(await silo.ListKeysAsync(Prefix));
        await postgres.ExecuteAsync(
            "grains", "DELETE FROM OrleansStorage WHERE ctid = (SELECT max(ctid) FROM OrleansStorage WHERE GrainIdExtensionString = 'alice')");

        // An import that failed midway has left a row whose state was cleared since.
        await silo.Http.PutTextAsync($"{Prefix}~adonet", "incomplete").ThrowIfNotApplied();
        await silo.Http.PutTextAsync($"{Prefix}~adonet/cart/0-0/cleared", "{}").ThrowIfNotApplied();
        Assert.Contains("is not complete", (await Assert.ThrowsAsync<OrleansException>(() => ReadAsync(storage, Cleared))).Message);

        Assert.Contains($"imported {Keys.Length + 2} states of the service 'shop'", await ImportAsync(0, database));

        await CheckStatesAsync(storage);
        Assert.Equal([$"{Prefix}~adonet"], await silo.ListKeysAsync($"{Prefix}~"));
        Assert.Null(await silo.Http.Files.ReadAllBytesAsync($"{Prefix}~adonet/cart/0-0/large"));
        Assert.Contains("already has grain state", await ImportAsync(4, database));
    }

    private static async Task WriteRowsAsync(string database)
    {
        var port = FreePorts.Take(2);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleans(orleans => orleans
            .UseLocalhostClustering(port, port + 1)
            .Configure<ClusterOptions>(cluster => cluster.ServiceId = "shop")
            .AddAdoNetGrainStorageAsDefault(options => (options.Invariant, options.ConnectionString) = ("Npgsql", database)));
        using var host = builder.Build();
        await host.StartAsync();
        var adoNet = host.Services.GetRequiredService<IGrainStorage>();
        foreach (var key in Keys)
        {
            await adoNet.WriteStateAsync("cart", GrainId.Create(GrainType.Create("cart"), key), Cart.State($"of {key}"));
        }

        var cleared = Cart.State("cleared");
        await adoNet.WriteStateAsync("cart", Cleared, cleared);
        await adoNet.ClearStateAsync("cart", Cleared, cleared);
        await adoNet.WriteStateAsync("cart", Large, Cart.State(new string('x', 3_000_000)));
        await adoNet.WriteStateAsync("second", Large, Cart.State("another state"));
        await host.StopAsync();
    }

    private static async Task CheckStatesAsync(GrainStorage storage)
    {
        Assert.False((await ReadAsync(storage, Cleared)).RecordExists);
        await Assert.ThrowsAnyAsync<Exception>(() => storage.ReadStateAsync("second", GrainId.Create("other", "large"), new GrainState<List<int>>([])));
        Assert.Equal("another state", (await ReadAsync(storage, Large, "second")).State!.Text);
        Assert.All(await Task.WhenAll(ReadAsync(storage, Large), ReadAsync(storage, Large)), state => Assert.Equal(3_000_000, state.State!.Text!.Length));
        foreach (var grain in Keys.Select(key => GrainId.Create(GrainType.Create("cart"), key)))
        {
            var activations = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => ReadAsync(storage, grain)));
            Assert.All(activations, state => Assert.Equal(($"of {grain.Key}", activations[0].ETag), (state.State!.Text, state.ETag)));
            await storage.WriteStateAsync("cart", grain, activations[0]);
            await storage.ClearStateAsync("cart", grain, activations[0]);
            Assert.False((await ReadAsync(storage, grain)).RecordExists);
        }
    }

    private static async Task<GrainState<Cart>> ReadAsync(GrainStorage storage, GrainId grain, string name = "cart")
    {
        var state = Cart.State();
        await storage.ReadStateAsync(name, grain, state);
        return state;
    }

    private async Task<string> ImportAsync(int expectedExit, string database)
    {
        var arguments = $"import --from-adonet {database} --provider imported --endpoints {silo.Address} --timeout 60s";
        await using var run = SiloRun.OfRelease(SiloBinary.Of("client/OrleansStore.Cli", "ostore"), AppContext.BaseDirectory, arguments);
        Assert.True(await run.ExitAsync(seconds: 180) == expectedExit, run.Errors);
        return run.Output + run.Errors;
    }
}
