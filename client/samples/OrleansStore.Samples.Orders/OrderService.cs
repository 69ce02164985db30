using System.Text.Json;
using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansStore.Client;
using OrleansStore.Extensions;
using OrleansStore.Queues;

namespace OrleansStore.Samples.Orders;

/// <summary>The services and the HTTP API of one instance.</summary>
internal static class OrderService
{
    public static WebApplication Build(WebApplicationBuilder builder, string connectionString)
    {
        // The timeout leaves room for a failover of the store on a busy machine.
        builder.Services.AddOrleansStore(connectionString)
            .Configure(client => (client.JsonOptions, client.Timeout) = (JsonSerializerOptions.Web, TimeSpan.FromSeconds(60)));
        builder.Services.ConfigureHttpJsonOptions(json =>
            json.SerializerOptions.RespectNullableAnnotations = json.SerializerOptions.RespectRequiredConstructorParameters = true);
        builder.Services.TryAddSingleton(TimeProvider.System);
        builder.Services.TryAddSingleton<Carrier>(SimulateCarrierAsync);
        builder.Services.AddSingleton<OrderBook>()
            .AddSingleton(services => services.GetRequiredService<IStore>().Queue<ShippingJob>(Keys.Shipping, services.GetRequiredService<TimeProvider>()))
            .AddQueueWorker<ShippingJob, ShippingHandler>(Keys.Shipping, ShippingHandler.Options);

        var app = builder.Build();
        var api = app.MapGroup("").AddEndpointFilter(ReportErrorsAsync);
        api.MapPut("/stock/{item}", SetStockAsync);
        api.MapPut("/orders/{id}", PlaceAsync);
        api.MapGet("/orders/{id}", FindAsync);
        api.MapGet("/orders", (string? customer, string? cursor, OrderBook orders, CancellationToken aborted) => orders.ListAsync(customer, cursor, aborted));
        api.MapPut("/orders/{id}/attachment", AttachAsync);
        api.MapGet("/orders/{id}/attachment", async (string id, IStore store, CancellationToken aborted) =>
            await store.Files.TryOpenReadAsync(Keys.Attachment(id), aborted) is { } file ? Results.Stream(file) : Results.NotFound());
        api.MapGet("/dead-jobs", (string? cursor, JobQueue<ShippingJob> shipping, CancellationToken aborted) =>
            shipping.ListDeadLettersAsync(limit: 10, cursor, aborted));
        return app;
    }

    private static Task<string> SimulateCarrierAsync(Order order, CancellationToken cancellationToken) =>
        order.Address == "nowhere" ? throw new InvalidOperationException("The carrier does not know the address.") : Task.FromResult($"parcel-{order.Id}");

    private static async Task<IResult> SetStockAsync(string item, uint count, IStore store, CancellationToken aborted)
    {
        await store.PutAsync(Keys.Stock(item), $"{count}", aborted);
        return Results.NoContent();
    }

    // The buyer chooses the id, so a request can be repeated at any instance without buying twice.
    private static async Task<IResult> PlaceAsync(string id, Purchase purchase, OrderBook orders, TimeProvider clock, CancellationToken aborted)
    {
        var order = new Order(id, purchase.Customer, purchase.Item, purchase.Quantity, purchase.Address, clock.GetUtcNow());
        return await orders.PlaceAsync(order, aborted) switch
        {
            null => Results.Problem($"There is not enough '{order.Item}' in stock.", statusCode: StatusCodes.Status409Conflict),
            var placed when placed == order with { PlacedAt = placed.PlacedAt } => Results.Ok(placed),
            _ => Results.Problem($"Another order has the id '{id}'.", statusCode: StatusCodes.Status422UnprocessableEntity),
        };
    }

    private static async Task<IResult> FindAsync(string id, OrderBook orders, IStore store, CancellationToken aborted) =>
        await orders.FindAsync(id, aborted) is { } order
            ? Results.Ok(new { Order = order, Tracking = await store.GetTextAsync(Keys.Shipment(id), aborted) })
            : Results.NotFound();

    private static async Task<IResult> AttachAsync(string id, Stream body, OrderBook orders, IStore store, CancellationToken aborted)
    {
        if (await orders.FindAsync(id, aborted) is null)
        {
            return Results.NotFound();
        }

        await store.Files.WriteAsync(Keys.Attachment(id), body, aborted);
        return Results.NoContent();
    }

    private static async ValueTask<object?> ReportErrorsAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        try
        {
            return await next(context);
        }
        catch (ArgumentException error)
        {
            return Results.Problem(error.Message, statusCode: StatusCodes.Status400BadRequest);
        }
        catch (StoreException error) when (error.IsTransient || error.Code == ErrorCode.OutcomeUnknown)
        {
            return Results.Problem($"The store did not confirm the request ({error.Code}). Repeat it.", statusCode: StatusCodes.Status503ServiceUnavailable);
        }
    }

    private sealed record Purchase(string Customer, string Item, int Quantity, string Address);
}
