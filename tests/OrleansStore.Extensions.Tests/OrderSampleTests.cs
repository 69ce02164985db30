using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using OrleansStore.Client;
using OrleansStore.Queues;
using OrleansStore.Samples.Orders;

namespace OrleansStore.Extensions.Tests;

/// <summary>The order service, tested as an application would test itself: each test has a <c>TestStore</c>.</summary>
[Trait("Category", "Integration")]
public sealed class OrderSampleTests : StoreTest
{
    private readonly FakeTimeProvider _clock = new();

    private JobQueue<ShippingJob> Shipping => Client.Queue<ShippingJob>(Keys.Shipping, _clock);

    [Fact]
    public async Task Orders_AreSoldOnce_Listed_AndShipped()
    {
        await using var app = await StartAsync();
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        (await http.PutAsync("/stock/tea?count=12", null)).EnsureSuccessStatusCode();
        for (var id = 0; id < 12; id++)
        {
            _clock.Advance(TimeSpan.FromSeconds(1));
            Assert.Equal(HttpStatusCode.OK, await BuyAsync(http, id, id % 5 == 0 ? "ada" : "ada/bob"));
        }

        Assert.Equal(HttpStatusCode.OK, await BuyAsync(http, 0, "ada"));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, await BuyAsync(http, 0, "eve"));
        Assert.Equal(HttpStatusCode.Conflict, await BuyAsync(http, 12, "ada"));
        Assert.Equal(HttpStatusCode.BadRequest, await BuyAsync(http, 12, "ada", quantity: -1));
        Assert.Equal(HttpStatusCode.BadRequest, (await http.GetAsync("/orders?cursor=forged")).StatusCode);
        var (latest, cursor) = await ListAsync("");
        Assert.Equal("11 10 9 8 7 6 5 4 3 2", latest);
        Assert.Equal(("1 0", null), await ListAsync($"cursor={cursor}"));
        Assert.Equal(("10 5 0", null), await ListAsync("customer=ada"));
        await Until.TrueAsync("all orders are shipped", async () => await Client.GetTextAsync(Keys.ShipmentCount) == "12");
        Assert.Equal(new QueueStatistics(0, 0, 0, default), await Shipping.GetStatisticsAsync());
        Assert.Equal("parcel-3", (await http.GetFromJsonAsync<JsonElement>("/orders/3")).GetProperty("tracking").GetString());

        async Task<(string, string?)> ListAsync(string query)
        {
            var page = await http.GetFromJsonAsync<StorePage<Order>>($"/orders?{query}");
            return (string.Join(' ', page!.Items.Select(order => order.Id)), page.NextCursor);
        }
    }

    [Fact]
    public async Task Attachment_NeedsItsOrder()
    {
        await using var app = await StartAsync();
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        Assert.Equal(HttpStatusCode.NotFound, (await http.PutAsync("/orders/1/attachment", new StringContent("a gift"))).StatusCode);
        await PlaceAsync();

        (await http.PutAsync("/orders/1/attachment", new StringContent("a gift"))).EnsureSuccessStatusCode();

        Assert.Equal("a gift", await http.GetStringAsync("/orders/1/attachment"));
    }

    [Fact]
    public async Task FailingJob_WaitsForEachRetry_AndBecomesADeadLetter()
    {
        var attempts = 0;
        Carrier carrier = (_, _) => throw new IOException($"failure {++attempts}");
        await PlaceAsync();

        for (var failures = 1; failures <= ShippingHandler.Options.MaxAttempts; failures++)
        {
            await ShipAsync(carrier);
            await ShipAsync(carrier);
            Assert.Equal(failures, attempts);
            _clock.Advance(ShippingHandler.Options.RetryDelay * failures);
        }

        Assert.Equal(new QueueStatistics(0, 0, 1, default), await Shipping.GetStatisticsAsync());
        Assert.Equal("IOException: failure 3", Assert.Single((await Shipping.ListDeadLettersAsync()).Items).Error);
    }

    [Fact]
    public async Task ClaimedJob_IsLeftAlone_ByAnotherWorker()
    {
        await PlaceAsync();

        await ShipAsync(async (_, _) =>
        {
            await ShipAsync((_, _) => Task.FromResult("second"));
            return "first";
        });

        Assert.Equal(("first", "1"), (await Client.GetTextAsync(Keys.Shipment("1")), await Client.GetTextAsync(Keys.ShipmentCount)));
    }

    internal static async Task<HttpStatusCode> BuyAsync(HttpClient http, int id, string customer, int quantity = 1)
    {
        using var response = await http.PutAsJsonAsync($"/orders/{id}", new { customer, item = "tea", quantity, address = "Athens" });
        return response.StatusCode;
    }

    private Task<int> ShipAsync(Carrier carrier) => Shipping.ProcessDueAsync(new ShippingHandler(carrier).HandleAsync, ShippingHandler.Options);

    private async Task PlaceAsync()
    {
        await PutAsync(Keys.Stock("tea"), "1");
        Assert.NotNull(await new OrderBook(Client, Shipping).PlaceAsync(new Order("1", "ada", "tea", 1, "Athens", _clock.GetUtcNow()), default));
    }

    private async Task<WebApplication> StartAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton<TimeProvider>(_clock);
        var app = OrderService.Build(builder, Store.ConnectionString);
        await app.StartAsync();
        return app;
    }
}
