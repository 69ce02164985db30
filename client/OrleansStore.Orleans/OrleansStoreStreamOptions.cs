using OrleansStore.Client.Retries;
using OrleansStore.Orleans.Streams;
using OrleansStore.Orleans.Streams.Log;

namespace OrleansStore.Orleans;

/// <summary>The options of one stream provider.</summary>
/// <remarks>A cluster client sends through the silos, so it uses only <see cref="QueueCount"/> and <see cref="SendTimeout"/>.</remarks>
public sealed class OrleansStoreStreamOptions : OrleansStoreProviderOptions
{
    /// <summary>
    /// Clusters share streams if they have the same store, keyspace, provider name and shared name. Each needs a <c>ServiceId</c> of its own. The default is
    /// null, for the <c>ServiceId</c>.
    /// </summary>
    public string? SharedName { get; set; }

    /// <summary>The number of queues that the streams are spread over, from 1 to 128. The default is 8. It cannot change after the first start.</summary>
    public int QueueCount { get; set; } = 8;

    /// <summary>How long events are kept for rewinding and for other clusters, from 1 second to 3,650 days. The default is one day.</summary>
    public TimeSpan Retention { get; set; } = TimeSpan.FromDays(1);

    /// <summary>How long a send is repeated while a silo or the store is unavailable, from 1 ms to 5 minutes. The default is one minute.</summary>
    public TimeSpan SendTimeout { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>The memory for the latest events of each queue, from 64 KiB to 1 GiB. The default is 8 MiB. Older events are read from the store.</summary>
    public int CacheBytes { get; set; } = 8 << 20;

    /// <exception cref="OrleansConfigurationException">An option is out of its range.</exception>
    internal StreamSettings ToSettings(string name, string provider, string serviceId)
    {
        List<string> errors = [];
        errors.CheckRange(nameof(QueueCount), QueueCount, 1, 128);
        errors.CheckRange(nameof(Retention), Retention, TimeSpan.FromSeconds(1), TimeSpan.FromDays(3650));
        errors.CheckTime(nameof(SendTimeout), SendTimeout, QueueWriter.ReceiptLifetime / 2);
        errors.CheckRange(nameof(CacheBytes), CacheBytes, 64 << 10, 1 << 30);
        return errors.Count == 0
            ? new StreamSettings(name, serviceId, SharedName ?? serviceId, QueueCount, Retention, SendTimeout, CacheBytes)
            : throw new OrleansConfigurationException($"The options of {provider} are invalid. {string.Join(' ', errors)}");
    }
}
