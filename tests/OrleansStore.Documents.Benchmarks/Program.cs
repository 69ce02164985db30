// The client of `infra/bench/run.py documents`. Arguments: CONNECTION ADDRESS GATEWAY_PORT DOCUMENTS ROUNDS SECONDS WARM_UP_SECONDS SIDE,SIDE LOAD...
using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Documents.Benchmarks;

var (gateway, documents, rounds) = ((int)Number(2), (int)Number(3), (int)Number(4));
var (duration, warmUp) = (TimeSpan.FromSeconds(Number(5)), TimeSpan.FromSeconds(Number(6)));

await using var database = NpgsqlDataSource.Create($"{args[0]};Max Auto Prepare=20;No Reset On Close=true;Maximum Pool Size=64");
using var http = new HttpStore(args[1]);
using var host = await new HostBuilder()
    .UseOrleansClient(client => client.UseLocalhostClustering(gateway, "orleansstore", "dc1"))
    .ConfigureServices(static services => services.AddOrleansStoreClient())
    .StartAsync();

List<(string Name, Workload Work)> sides = [("postgres", new(await PostgresSide.OpenAsync(database), documents))];
foreach (var name in args[7].Split(','))
{
    sides.Add(await OpenAsync(name, name == "grains" ? host.Services.GetRequiredService<IStore>() : http, bucketsInUse: name == "http-64" ? 64 : 1));
}

foreach (var (_, work) in sides)
{
    await work.LoadAsync();
}

foreach (var load in args[8..])
{
    await MeasureAllAsync(load, warmUp);
    List<double[]> rates = [];
    while (rates.Count < rounds)
    {
        rates.Add(await MeasureAllAsync(load, duration));
    }

    // Each rate of the store is a multiple of PostgreSQL's rate in the same round.
    var ratios = sides.Index().Skip(1).Select(side => $"{side.Item.Name} {Describe(rates.Select(round => round[side.Index] / round[0]), "F2")}");
    Console.WriteLine($"{load,-9} postgres {Describe(rates.Select(static round => round[0]), "N0")}  {string.Join("  ", ratios)}");
}

double Number(int place) => double.Parse(args[place], CultureInfo.InvariantCulture);

async Task<(string, Workload)> OpenAsync(string keyspace, IStore store, int bucketsInUse)
{
    await http.CreateKeyspaceAsync(keyspace, new() { BucketsInUse = bucketsInUse });
    return (keyspace, new Workload(await StoreSide.OpenAsync(store.InKeyspace(keyspace)), documents));
}

async Task<double[]> MeasureAllAsync(string load, TimeSpan time)
{
    List<double> rates = [];
    foreach (var (_, work) in sides)
    {
        rates.Add(await work.MeasureAsync(load, time));

        // The work that a side has put off must not count against the next one.
        await Task.Delay(TimeSpan.FromMilliseconds(500));
    }

    return [.. rates];
}

static string Describe(IEnumerable<double> values, string format)
{
    var sorted = values.Order().Select(value => value.ToString(format, CultureInfo.InvariantCulture)).ToList();
    return $"{sorted[sorted.Count / 2]} ({sorted[0]} to {sorted[^1]})";
}
