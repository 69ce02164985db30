namespace OrleansStore.Samples.Orders;

/// <summary>All keys of the service. The partition key <c>{shop}</c> keeps them in one bucket, so each transaction is one log entry.</summary>
internal static class Keys
{
    public const string Latest = Shop + "latest/";
    public const string Jobs = Shop + "jobs/";
    public const string DeadJobs = Shop + "dead-jobs/";
    public const string ShipmentCount = Shop + "shipment-count";

    private const string Shop = "{shop}/";

    public static string Stock(string item) => $"{Shop}stock/{Segment(item)}";

    public static string Order(string id) => $"{Shop}orders/{Segment(id)}";

    public static string Customer(string name) => $"{Shop}customers/{Segment(name)}/";

    public static string Shipment(string id) => $"{Shop}shipments/{Segment(id)}";

    public static string Attachment(string id) => $"attachments/order-{Segment(id)}";

    /// <summary>Times have a fixed width, so their keys sort in their order.</summary>
    public static string At(string prefix, DateTimeOffset time) => $"{prefix}{time.UtcTicks:D19}/";

    public static string At(string prefix, DateTimeOffset time, string id) => At(prefix, time) + Segment(id);

    // Without escaping, the orders of the customer "ada/x" would be listed for "ada".
    private static string Segment(string text) => text.Length > 0 && Uri.EscapeDataString(text) is { Length: <= 200 } escaped
        ? escaped
        : throw new ArgumentException("A name or id must have 1 to 200 characters after URL encoding.");
}
