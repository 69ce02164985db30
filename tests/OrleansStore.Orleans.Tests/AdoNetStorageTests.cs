using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Storage;
using OrleansStore.Storage.Testing.Postgres;

namespace OrleansStore.Orleans.Tests;

/// <summary>Runs the grain storage suite against Microsoft's ADO.NET provider, to show that it describes the provider that ours replaces.</summary>
[Trait("Category", "Slow")]
public sealed class AdoNetStorageTests
{
    private const string Id = "md5(jsonb_build_array(@ServiceId, @GrainTypeString, @GrainIdN0, @GrainIdN1, @GrainIdExtensionString)::text)";

    // The provider loads its statements from the table OrleansQuery. It takes a write that returns no row as a conflict.
    private const string Schema = $"""
        CREATE TABLE state (id text PRIMARY KEY, version int NOT NULL, payload bytea);
        CREATE TABLE OrleansQuery (QueryKey text PRIMARY KEY, QueryText text NOT NULL);
        INSERT INTO OrleansQuery VALUES
          ('ReadFromStorageKey', $$SELECT payload AS PayloadBinary, version FROM state WHERE id = {Id}$$),
          ('ClearStorageKey', $$UPDATE state SET payload = NULL, version = version + 1 WHERE id = {Id} AND version = @GrainStateVersion RETURNING version$$),
          ('WriteToStorageKey', $$
            WITH created AS (INSERT INTO state SELECT {Id}, 1, @PayloadBinary WHERE @GrainStateVersion IS NULL ON CONFLICT DO NOTHING RETURNING version),
              replaced AS (UPDATE state SET payload = @PayloadBinary, version = version + 1 WHERE id = {Id} AND version = @GrainStateVersion RETURNING version)
            SELECT version AS NewGrainStateVersion FROM created UNION ALL SELECT version FROM replaced$$);
        """;

    [PostgresFact]
    public async Task AdoNetProvider_PassesTheSameSuite()
    {
        await using var postgres = await PostgresServer.StartAsync();
        var connection = await postgres.CreateEmptyAsync("grains");
        await postgres.ExecuteAsync("grains", Schema);
        var port = FreePorts.Take(2);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleans(silo => silo
            .UseLocalhostClustering(port, port + 1)
            .AddAdoNetGrainStorageAsDefault(options => (options.Invariant, options.ConnectionString) = ("Npgsql", connection)));
        using var host = builder.Build();
        await host.StartAsync();

        // The tests of the suite are called from here, because inherited ones could not be skipped on a machine without PostgreSQL.
        var cases = typeof(GrainStorageBehaviour).GetMethods()
            .Where(test => test.IsDefined(typeof(FactAttribute)))
            .SelectMany(
                test => test.GetCustomAttributes<InlineDataAttribute>().SelectMany(data => data.GetData(test)).DefaultIfEmpty([]),
                (test, arguments) => (test, arguments))
            .ToList();
        Assert.NotEmpty(cases);
        foreach (var (test, arguments) in cases)
        {
            await (Task)test.Invoke(new Suite(host.Services.GetRequiredService<IGrainStorage>()), arguments)!;
        }

        await host.StopAsync();
    }

#pragma warning disable xUnit1000, xUnit1041 // The runner must not discover this class.
    private sealed class Suite(IGrainStorage storage) : GrainStorageBehaviour(storage);
#pragma warning restore xUnit1000, xUnit1041
}
