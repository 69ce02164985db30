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
    private readonly QueueMetrics _metrics;
    private readonly QueueSender[] _senders;
    private readonly CancellationTokenSource _disposed = new();

    // A pulling agent requests a cache, and then the receiver for that cache.
    private readonly ConcurrentDictionary<QueueId, EventCache> _newCaches = new();

    public StreamAdapter(StreamSettings settings, IServiceProvider services)
    {
        (_settings, _services, _serializer) = (settings, services, services.GetRequiredService<Serializer>());
        _mapper = new HashRingBasedStreamQueueMapper(new HashRingStreamQueueMapperOptions { TotalQueueCount = settings.QueueCount }, Name);
        _metrics = new QueueMetrics(Name, Clock);
        _senders = [.. Enumerable.Range(0, settings.QueueCount).Select(CreateSender)];
    }

    public string Name => _settings.Name;

    public bool IsRewindable => true;

    public StreamProviderDirection Direction => StreamProviderDirection.ReadWrite;

    // The container's clock may be that of a test, which would stop all retries and checkpoints.
    private static TimeProvider Clock => TimeProvider.System;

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

    public IQueueCache CreateQueueCache(QueueId queueId)
    {
        var deliversBatches = _services.GetOptionsByName<StreamPullingAgentOptions>(Name).BatchContainerBatchSize > 1;
        var cache = new EventCache(_settings.CacheBytes, deliversBatches, _serializer, Clock);

        // The caller is the pulling agent. SubscriberCallFilter finds the cache in its context.
        _services.GetRequiredService<IGrainContextAccessor>().GrainContext.SetComponent(cache);
        return _newCaches[queueId] = cache;
    }

    public IQueueAdapterReceiver CreateReceiver(QueueId queueId)
    {
        var cache = _newCaches.TryRemove(queueId, out var created) ? created : throw new InvalidOperationException($"Queue {queueId} has no cache.");
        var log = new QueueLog(_services.GetRequiredKeyedService<QueueSet>(Name), (int)queueId.GetNumericId());
        var logger = _services.GetRequiredService<ILogger<QueueReceiver>>();
        return new QueueReceiver(log, cache, _settings.ServiceId, _settings.Retention, Clock, logger, _metrics, _disposed.Token);
    }

    public void Dispose()
    {
        _disposed.Cancel();
        _metrics.Dispose();
    }

    private QueueSender CreateSender(int queue)
    {
        var grains = _services.GetRequiredService<IGrainFactory>();
        var silo = _services.GetKeyedService<StreamLifecycle>(Name);
        var writer = silo is null ? null : new QueueWriter(_services.GetRequiredKeyedService<QueueSet>(Name), queue, Clock);

        // The last silo cannot activate the grain while it stops. The receipt of an append makes it safe to repeat an abandoned call directly.
        return new QueueSender(
            append => silo is { Stopping.IsCancellationRequested: true }
                ? writer!.AppendAsync([append])
                : grains.GetGrain<IQueueGrain>(queue, Name).AppendAsync(append, _settings.QueueCount).WaitAsync(silo?.Stopping ?? CancellationToken.None),
            _settings.SendTimeout, Clock, _disposed.Token);
    }
}
