using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Orleans.Serialization;
using Orleans.Streams;
using OrleansStore.Orleans.Streams.Log;
using OrleansStore.Orleans.Streams.Receiving;
using OrleansStore.Orleans.Streams.Sending;

namespace OrleansStore.Orleans.Streams;

/// <summary>Connects one persistent stream provider of Orleans to the senders and receivers of its queues.</summary>
internal sealed class StreamAdapter : IQueueAdapterFactory, IQueueAdapter, IQueueAdapterCache, IDisposable
{
    private readonly StreamSettings _settings;
    private readonly IServiceProvider _services;
    private readonly Serializer _serializer;
    private readonly HashRingBasedStreamQueueMapper _mapper;
    private readonly QueueSender[] _senders;
    private readonly CancellationTokenSource _disposed = new();

    // A pulling agent requests a cache, and then the receiver for that cache.
    private readonly ConcurrentDictionary<QueueId, EventCache> _newCaches = new();

    public StreamAdapter(StreamSettings settings, IServiceProvider services)
    {
        (_settings, _services, _serializer) = (settings, services, services.GetRequiredService<Serializer>());
        _mapper = new HashRingBasedStreamQueueMapper(new HashRingStreamQueueMapperOptions { TotalQueueCount = settings.QueueCount }, Name);
        var grains = services.GetRequiredService<IGrainFactory>();
        _senders =
        [
            .. Enumerable.Range(0, settings.QueueCount).Select(queue => new QueueSender(
                append => grains.GetGrain<IQueueGrain>(queue, Name).AppendAsync(append, settings.QueueCount), settings.SendTimeout, Clock, _disposed.Token)),
        ];
    }

    public string Name => _settings.Name;

    public bool IsRewindable => true;

    public StreamProviderDirection Direction => StreamProviderDirection.ReadWrite;

    private TimeProvider Clock => _services.GetService<TimeProvider>() ?? TimeProvider.System;

    public Task<IQueueAdapter> CreateAdapter() => Task.FromResult<IQueueAdapter>(this);

    public IQueueAdapterCache GetQueueAdapterCache() => this;

    public IStreamQueueMapper GetStreamQueueMapper() => _mapper;

    public Task<IStreamFailureHandler> GetDeliveryFailureHandler(QueueId queueId) =>
        Task.FromResult(_services.GetKeyedService<IStreamFailureHandler>(Name) ?? new NoOpStreamDeliveryFailureHandler());

    public async Task QueueMessageBatchAsync<T>(
        StreamId streamId, IEnumerable<T> events, StreamSequenceToken? token, Dictionary<string, object>? requestContext)
    {
        if (token is not null)
        {
            throw new ArgumentException($"Stream provider '{Name}' assigns the tokens of its events. Send without a token.", nameof(token));
        }

        // The payload of an empty batch reaches no observer, but it makes Orleans contact the subscribers.
        var payloads = events.Select(item => _serializer.SerializeToArray<object?>(item)).DefaultIfEmpty([]);
        var context = requestContext is { Count: > 0 } ? _serializer.SerializeToArray(requestContext) : [];
        await _senders[_mapper.GetQueueForStream(streamId).GetNumericId()].SendAsync(EventBatch.Encode(streamId, payloads, context));
    }

    public IQueueCache CreateQueueCache(QueueId queueId) => _newCaches[queueId] = new EventCache(
        _settings.CacheBytes, _services.GetOptionsByName<StreamPullingAgentOptions>(Name).BatchContainerBatchSize > 1, _serializer, Clock);

    public IQueueAdapterReceiver CreateReceiver(QueueId queueId)
    {
        var cache = _newCaches.TryRemove(queueId, out var created) ? created : throw new InvalidOperationException($"Queue {queueId} has no cache.");
        var log = new QueueLog(_services.GetRequiredKeyedService<QueueSet>(Name), (int)queueId.GetNumericId());
        var logger = _services.GetRequiredService<ILogger<QueueReceiver>>();
        return new QueueReceiver(log, cache, _settings.ServiceId, _settings.Retention, Clock, logger, _disposed.Token);
    }

    public void Dispose() => _disposed.Cancel();
}
