using OrleansStore.Client;

namespace OrleansStore.Samples.Orders;

/// <summary>Places orders and looks them up.</summary>
internal sealed class OrderBook(IStore store)
{
    private const int PageSize = 10;

    private readonly IStore<Order> _orders = store.AsJson<Order>();

    /// <summary>Returns the order that has this id, which may be an earlier one; or null if the item is sold out.</summary>
    public async Task<Order?> PlaceAsync(Order order, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(order.Quantity);

        // The store checks the stock itself, so simultaneous buyers do not conflict.
        var outcome = await store.Transact()
            .When(Guard.NotExists(Keys.Order(order.Id)))
            .Increment(Keys.Stock(order.Item), -order.Quantity, min: 0)
            .PutJson(Keys.Order(order.Id), order)
            .PutJson(Keys.At(Keys.Latest, order.PlacedAt, order.Id), order)
            .PutJson(Keys.At(Keys.Customer(order.Customer), order.PlacedAt, order.Id), order)
            .PutJson(Keys.At(Keys.Jobs, order.PlacedAt, order.Id), new ShippingJob(order))
            .CommitAsync(cancellationToken);
        if (outcome is WriteOutcome.PreconditionFailed failed)
        {
            return failed.Reason == ErrorCode.OutOfRange ? null : await FindAsync(order.Id, cancellationToken);
        }

        outcome.ThrowIfNotApplied();
        return order;
    }

    public async Task<Order?> FindAsync(string id, CancellationToken cancellationToken) => (await _orders.GetAsync(Keys.Order(id), cancellationToken))?.Value;

    /// <summary>Returns the latest ten orders of a customer, or of all customers.</summary>
    public async Task<StorePage<Order>> ListAsync(string? customer, string? cursor, CancellationToken cancellationToken)
    {
        var prefix = customer is null ? Keys.Latest : Keys.Customer(customer);
        var page = await _orders.ScanPageAsync(prefix, PageSize, cursor, new ScanOptions { Descending = true }, cancellationToken);
        return new StorePage<Order>([.. page.Items.Select(item => item.Value)], page.NextCursor);
    }
}
