using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using OrleansStore.Http;
using OrleansStore.Service;

namespace OrleansStore.Layers.Tests.Collections;

/// <summary>A document means the same through REST, the .NET package over HTTP, and the .NET package over grains.</summary>
[Trait("Category", "Slow")]
public sealed class ContractTests
{
    private const string Path = "/v1/collections/samples";

    private static readonly string[] Pieces =
    [
        "a", "Z", "7", " ", "|", "%", "%20", "|7C", "/", "{", "}", "{k}", "+", "?", "#", "&", "\"", "\\", "$", ".", "@doc",
        "é", "日本", "😀", "\t", "\u0001",
    ];

    private interface ICaller
    {
        Task PutAsync(string id, Sample sample);

        Task<Sample?> GetAsync(string id);

        Task<List<(string Id, Sample Value)>> ListAsync();

        Task<List<string>> FindAsync(string index, object value);

        Task SetCountAsync(string id, long count);

        Task<bool> DeleteAsync(string id);
    }

    [Fact]
    public async Task EveryCaller_Reads_Lists_Finds_Updates_AndDeletes_TheSameDocument()
    {
        await using var clusters = await ThreeClusters.StartAsync(hasPatientLinks: true);
        await using var server = await ServeAsync(clusters.Service<IStoreService>(0));
        var address = new Uri(server.Urls.Single());
        using var http = new HttpStore(new StoreClientOptions { Endpoints = [address], LearnsEndpoints = false, Timeout = TimeSpan.FromMinutes(1) });
        using var rest = new RestCaller(address);
        ICaller[] callers = [new Rest(rest), await Typed.OpenAsync(http), await Typed.OpenAsync(clusters.Client(1))];

        for (var seed = 0; seed < 72; seed++)
        {
            var random = new Random(seed);
            var (id, sample) = (TextOf(random), SampleOf(random));

            // Release 0.9 told programs in other languages to put the record, so they left the id unescaped.
            var isLiteral = seed % 4 == 3 && Indexes.DocumentIds.Decode(id) == id;
            await (isLiteral ? http.WriteAsync($"samples/@doc/{id}", Rest.JsonOf(sample)) : callers[seed % 4 % 3].PutAsync(id, sample));
            await AssertSeenAsync();

            sample = sample with { Count = random.NextInt64() };
            await callers[seed / 4 % 3].SetCountAsync(id, sample.Count);
            await AssertSeenAsync();

            sample = SampleOf(random);
            await callers[random.Next(3)].PutAsync(id, sample);
            await AssertSeenAsync();

            Assert.True(await callers[seed / 12 % 3].DeleteAsync(id), $"Seed {seed} could not delete '{id}'.");
            foreach (var caller in callers)
            {
                Assert.Null(await caller.GetAsync(id));
                Assert.Empty(await caller.ListAsync());
            }

            async Task AssertSeenAsync()
            {
                (string, object)[] values =
                    [("text", sample.Text), ("count", sample.Count), ("amount", sample.Amount), ("at", sample.At), ("pause", sample.Pause)];
                foreach (var caller in callers)
                {
                    var listed = Assert.Single(await caller.ListAsync());
                    Assert.Equal((seed, id, $"{sample}", $"{sample}"), (seed, listed.Id, $"{listed.Value}", $"{await caller.GetAsync(id)}"));
                    foreach (var (index, value) in values)
                    {
                        Assert.Equal((seed, index, id), (seed, index, string.Join(", ", await caller.FindAsync(index, value))));
                    }
                }
            }
        }
    }

    private static async Task<WebApplication> ServeAsync(IStoreService store)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(server =>
        {
            server.ConfigureOrleansStore();
            server.Listen(IPAddress.Loopback, 0);
        });
        var server = builder.Build();
        server.MapOrleansStore(store, new HttpFacadeOptions(), TimeProvider.System);
        await server.StartAsync();
        return server;
    }

    // URLs cannot have a segment that consists only of dots.
    private static string TextOf(Random random) =>
        string.Concat(random.GetItems(Pieces, random.Next(1, 5))) is var text && text.Trim('.').Length == 0 ? "dots" : text;

    private static Sample SampleOf(Random random) => new(
        TextOf(random),
        random.NextInt64(long.MinValue, long.MaxValue) >> random.Next(64),
        new decimal(random.Next(), random.Next(), 0, random.Next(2) == 0, (byte)random.Next(20)),
        DateTimeOffset.UnixEpoch.AddTicks(random.NextInt64(TimeSpan.TicksPerDay * 36_500)).ToOffset(TimeSpan.FromHours(random.Next(-1, 2))),
        TimeSpan.FromSeconds(random.Next(200_000)),
        new() { [TextOf(random)] = TextOf(random) });

    private sealed record Sample(string Text, long Count, decimal Amount, DateTimeOffset At, TimeSpan Pause, Dictionary<string, string> Extra)
    {
        public override string ToString() => FormattableString.Invariant($"{Text} {Count} {Amount} {At.UtcTicks} {Pause} {Extra.Single()}");
    }

    private sealed class Typed(DocumentCollection<Sample> samples) : ICaller
    {
        public static async Task<ICaller> OpenAsync(IStore store) => new Typed(await store.OpenCollectionAsync<Sample>("samples", indexes => indexes
            .Unique("text", each => each.Text).Index("count", each => each.Count).Index("amount", each => each.Amount)
            .Index("at", each => each.At).Index("pause", each => each.Pause)));

        public async Task PutAsync(string id, Sample sample)
        {
            if (sample.Count % 2 == 0)
            {
                await samples.PutAsync(id, sample);
                return;
            }

            await samples.PutManyAsync([new(id, sample)]);
        }

        public async Task<Sample?> GetAsync(string id)
        {
            var item = await samples.GetAsync(id);
            Assert.Equal(item?.Revision, Assert.Single(await samples.GetManyAsync([id]))?.Revision);
            return item?.Value;
        }

        public async Task<List<(string Id, Sample Value)>> ListAsync() =>
            await samples.ScanAsync().Select(item => (item.Key.GetText(), item.Value)).ToListAsync();

        public async Task<List<string>> FindAsync(string index, object value) =>
            (await samples.By(index).Equal(value).ToListAsync()).ConvertAll(item => item.Key.GetText());

        public async Task SetCountAsync(string id, long count) => await samples.UpdateAsync(id, sample => sample with { Count = count });

        public async Task<bool> DeleteAsync(string id) => await samples.DeleteAsync(id);
    }

    /// <summary>Writes as a TypeScript service would: names in camel case, durations with units, and times in UTC without an offset.</summary>
    private sealed class Rest(RestCaller caller) : ICaller
    {
        public static string JsonOf(Sample sample) => new JsonObject
        {
            ["text"] = sample.Text,
            ["count"] = sample.Count,
            ["amount"] = sample.Amount,
            ["at"] = ValueOf(sample.At),
            ["pause"] = ValueOf(sample.Pause),
            ["extra"] = JsonSerializer.SerializeToNode(sample.Extra),
        }.ToJsonString();

        public async Task PutAsync(string id, Sample sample) => await (sample.Count % 2 == 0
            ? SendAsync("PUT", PathOf(id), JsonOf(sample))
            : SendAsync("POST", $"{Path}/documents", $$"""{"put":[{"id":{{ValueOf(id).ToJsonString()}},"document":{{JsonOf(sample)}}}]}"""));

        public async Task<Sample?> GetAsync(string id) => await caller.SendAsync("GET", PathOf(id)) is { Status: not 404 } answer ? Read(answer.Json) : null;

        public async Task<List<(string Id, Sample Value)>> ListAsync() =>
            [.. ItemsOf(await SendAsync("GET", $"{Path}/documents")).Select(item => (item.GetProperty("id").GetString()!, Read(item.GetProperty("document"))))];

        public async Task<List<string>> FindAsync(string index, object value)
        {
            var page = await SendAsync("POST", $"{Path}/query", $$"""{"index":"{{index}}","equal":[{{ValueOf(value).ToJsonString()}}]}""");
            return [.. ItemsOf(page).Select(item => item.GetProperty("id").GetString()!)];
        }

        // A patch is exact, so it uses the stored spelling of the name.
        public async Task SetCountAsync(string id, long count)
        {
            var name = MemberOf((await SendAsync("GET", PathOf(id))).Json, "count").Name;
            await SendAsync("PATCH", PathOf(id), new JsonObject { [name] = count }.ToJsonString());
        }

        public async Task<bool> DeleteAsync(string id) => (await caller.SendAsync("DELETE", PathOf(id))).Status == 204;

        private static string PathOf(string id) => $"{Path}/documents/{Uri.EscapeDataString(id)}";

        private static JsonElement.ArrayEnumerator ItemsOf(RestCaller.Answer page) => page.Json.GetProperty("items").EnumerateArray();

        private static JsonNode ValueOf(object value) => value switch
        {
            DateTimeOffset time => (time.Offset == TimeSpan.Zero ? time.DateTime.ToString("O") : time.ToString("O")),
            TimeSpan pause => FormattableString.Invariant($"{pause.TotalSeconds}s"),
            _ => JsonSerializer.SerializeToNode(value)!,
        };

        private static JsonProperty MemberOf(JsonElement document, string name) =>
            Assert.Single(document.EnumerateObject(), member => member.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

        private static Sample Read(JsonElement document)
        {
            var pause = Member("pause").GetString()!;
            return new(
                Member("text").GetString()!, Member("count").GetInt64(), Member("amount").GetDecimal(),
                DateTimeOffset.Parse(Member("at").GetString()!, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal),
                pause.EndsWith('s')
                    ? TimeSpan.FromSeconds(long.Parse(pause[..^1], CultureInfo.InvariantCulture))
                    : TimeSpan.Parse(pause, CultureInfo.InvariantCulture),
                Member("extra").Deserialize<Dictionary<string, string>>()!);

            JsonElement Member(string name) => MemberOf(document, name).Value;
        }

        private async Task<RestCaller.Answer> SendAsync(string method, string path, string? body = null)
        {
            var answer = await caller.SendAsync(method, path, body);
            Assert.True(answer.Status < 300, answer.Text);
            return answer;
        }
    }
}
