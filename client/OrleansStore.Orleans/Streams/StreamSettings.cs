namespace OrleansStore.Orleans.Streams;

/// <summary>The validated options of a stream provider.</summary>
internal sealed record StreamSettings(
    string Name, string ServiceId, string SharedName, int QueueCount, TimeSpan Retention, TimeSpan SendTimeout, int CacheBytes);
