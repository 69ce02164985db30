using Orleans.Serialization;
using OrleansStore.Orleans.Streams;
using OrleansStore.Orleans.Streams.Log;

namespace OrleansStore.Orleans;

/// <summary>The events that the subscribers of this service kept refusing. They stay until they are deleted. Safe for concurrent use.</summary>
/// <remarks>Each silo has it as a keyed service, whose key is the name of the stream provider.</remarks>
public sealed class StreamDeadLetters
{
    private readonly QueueSet _queues;
    private readonly StreamSettings _settings;
    private readonly Serializer _serializer;

    internal StreamDeadLetters(QueueSet queues, StreamSettings settings, Serializer serializer) =>
        (_queues, _settings, _serializer) = (queues, settings, serializer);

    /// <summary>Lists the dead letters of all queues. Those of one stream are in the order of their events.</summary>
    /// <exception cref="OrleansException">The store could not be read.</exception>
    public IAsyncEnumerable<StreamDeadLetter> ListAsync(CancellationToken cancellationToken = default) => AsyncEnumerable.Range(0, _settings.QueueCount)
        .SelectMany(queue => new QueueLog(_queues, queue).ReadDeadLettersAsync(_settings.ServiceId, cancellationToken))
        .Select(letter => new StreamDeadLetter(letter.Key, letter.Event, letter.Subscription, _serializer));

    /// <summary>Deletes a dead letter durably. One that is already deleted is not a failure.</summary>
    /// <exception cref="OrleansException">The store did not confirm the deletion.</exception>
    public async Task DeleteAsync(StreamDeadLetter letter, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(letter);
        await _queues.Store.TryCommitAsync([], [Operation.Delete(letter.Key)], cancellationToken);
    }
}
