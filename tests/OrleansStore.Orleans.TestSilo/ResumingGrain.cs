using System.Collections.Concurrent;
using Orleans.Streams;
using Orleans.Streams.Core;

namespace OrleansStore.Orleans.TestSilo;

/// <summary>
/// Deactivates after each event, and resumes with that event's token. The grain <c>broken</c> cannot activate. The grain <c>farewell</c> stays active, and
/// sends an event when its silo stops.
/// </summary>
[ImplicitStreamSubscription("resuming")]
internal sealed class ResumingGrain(Action<StreamId, long> onEvent, ConcurrentDictionary<StreamId, StreamSequenceToken?> tokens)
    : Grain, IGrainWithStringKey, IStreamSubscriptionObserver
{
    private const string Farewell = "farewell";

    public override Task OnActivateAsync(CancellationToken cancellationToken) =>
        this.GetPrimaryKeyString() == "broken" ? throw new InvalidOperationException("This grain cannot activate.") : Task.CompletedTask;

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) => this.GetPrimaryKeyString() == Farewell
        ? Task.WhenAll(Enumerable.Range(0, 10).Select(key => this.GetStreamProvider(Farewell).GetStream<long>("numbers", $"{key}").OnNextAsync(key)))
        : Task.CompletedTask;

    public Task OnSubscribed(IStreamSubscriptionHandleFactory handleFactory) => handleFactory.Create<long>().ResumeAsync(
        (number, token) =>
        {
            tokens[handleFactory.StreamId] = token;
            onEvent(handleFactory.StreamId, number);
            if (this.GetPrimaryKeyString() != Farewell)
            {
                DeactivateOnIdle();
            }

            return Task.CompletedTask;
        },
        tokens.GetValueOrDefault(handleFactory.StreamId));
}
