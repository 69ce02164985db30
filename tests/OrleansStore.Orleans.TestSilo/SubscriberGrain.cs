using Orleans.Streams;
using Orleans.Streams.Core;

namespace OrleansStore.Orleans.TestSilo;

/// <summary>Passes the events of its stream to a callback of the silo. It subscribes implicitly to the namespace <c>numbers</c>.</summary>
[ImplicitStreamSubscription("numbers")]
internal sealed class SubscriberGrain(Action<StreamId, long> onEvent) : Grain, IGrainWithStringKey, IStreamSubscriptionObserver
{
    public Task OnSubscribed(IStreamSubscriptionHandleFactory handleFactory) => handleFactory.Create<long>().ResumeAsync((number, _) =>
    {
        onEvent(handleFactory.StreamId, number);
        return Task.CompletedTask;
    });
}
