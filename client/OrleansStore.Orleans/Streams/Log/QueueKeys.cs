using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.Streams.Log;

/// <summary>The keys of one queue. Their prefix contains a partition key, so they stay in one bucket.</summary>
internal sealed class QueueKeys(string prefix)
{
    /// <summary>Its value is the number of the latest event.</summary>
    public StoreKey Head { get; } = StoreKey.FromText($"{prefix}head");

    public StoreKey Batches { get; } = StoreKey.FromText($"{prefix}events/");

    public StoreKey Checkpoints { get; } = StoreKey.FromText($"{prefix}checkpoints/");

    /// <summary>The lowest number of an event that is stored at a time: the microseconds since 1970.</summary>
    public static long NumberAt(DateTimeOffset time) => (time - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;

    /// <summary>A batch is named by its last event, so a scan from any number begins with the batch that contains it.</summary>
    public StoreKey Batch(long last) => StoreKey.FromText($"{prefix}events/{NumberRecord.ToText(last)}");

    public long NumberOf(StoreKey batch) => NumberRecord.Parse(batch, batch.Bytes.Span[Batches.Bytes.Length..]);

    public StoreKey Receipt(Guid append) => StoreKey.FromText($"{prefix}receipts/{append:N}");

    public StoreKey Checkpoint(string serviceId) => StoreKey.FromText($"{prefix}checkpoints/{KeySegment.Of(serviceId)}");

    /// <summary>The prefix of a service's dead letters. The number of the event, a slash and the id of the subscription follow.</summary>
    public string DeadLetters(string serviceId) => $"{prefix}dead-letters/{KeySegment.Of(serviceId)}/";

    public override string ToString() => prefix;
}
