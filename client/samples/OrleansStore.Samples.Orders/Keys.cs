namespace OrleansStore.Samples.Orders;

/// <summary>All keys of the service. The partition key <c>{shop}</c> keeps them in one bucket, so each transaction is one log entry.</summary>
internal static class Keys
{
    public const string Orders = Shop + "orders";
    public const string Shipping = Shop + "shipping";
    public const string ShipmentCount = Shop + "shipment-count";

    private const string Shop = "{shop}/";

    public static string Stock(string item) => $"{Shop}stock/{Segment(item)}";

    public static string Shipment(string id) => $"{Shop}shipments/{Segment(id)}";

    public static string Attachment(string id) => $"attachments/order-{Segment(id)}";

    private static string Segment(string text) => text.Length > 0 && Uri.EscapeDataString(text) is { Length: <= 200 } escaped
        ? escaped
        : throw new ArgumentException("A name or id must have 1 to 200 characters after URL encoding.");
}
