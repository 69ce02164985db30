using OrleansStore.Client;
using OrleansStore.Documents;
using OrleansStore.Queues;

namespace OrleansStore.Samples.Orders;

/// <summary>Places orders and looks them up.</summary>
internal sealed class OrderBook(IStore store, JobQueue<ShippingJob> shipping)
{
    private const int PageSize = 10;

    /// <summary>Returns the order that has this id, which may be an earlier one; or null if the item is sold out.</summary>
    public async Task<Order?> PlaceAsync(Order order, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(order.Quantity);

        // The shipment's key has the tighter limit for an id, so it is checked before anything is sold.
        _ = Keys.Shipment(order.Id);
        var orders = await OpenAsync(cancellationToken);
        try
        {
            return await store.TransactAsync(
                async tx =>
                {
                    if (await orders.In(tx).GetAsync(order.Id, cancellationToken) is { } earlier)
                    {
                        return earlier.Value;
                    }

                    // The store checks the stock itself, so simultaneous buyers do not conflict.
                    tx.Increment(Keys.Stock(order.Item), -order.Quantity, min: 0);
                    await orders.In(tx).PutAsync(order.Id, order, cancellationToken);
                    shipping.In(tx).Enqueue(new ShippingJob(order));
                    return order;
                },
                cancellationToken);
        }
        catch (StoreException error) when (error.Code == ErrorCode.PreconditionFailed)
        {
            return null;
        }
    }

    public async Task<Order?> FindAsync(string id, CancellationToken cancellationToken) =>
        (await (await OpenAsync(cancellationToken)).GetAsync(id, cancellationToken))?.Value;

    /// <summary>Returns the latest ten orders of a customer, or of all customers.</summary>
    public async Task<StorePage<Order>> ListAsync(string? customer, string? cursor, CancellationToken cancellationToken)
    {
        var orders = await OpenAsync(cancellationToken);
        var query = customer is null ? orders.By("latest") : orders.By("customer").Equal(customer);
        var page = await query.Descending().PageAsync(PageSize, cursor, cancellationToken);
        return new StorePage<Order>([.. page.Items.Select(item => item.Value)], page.NextCursor);
    }

    private Task<DocumentCollection<Order>> OpenAsync(CancellationToken cancellationToken) => store.OpenCollectionAsync<Order>(
        Keys.Orders,
        indexes => indexes.Index("latest", order => order.PlacedAt).Index("customer", order => order.Customer, order => order.PlacedAt),
        cancellationToken);
}
