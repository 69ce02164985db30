using Orleans.EventSourcing;
using Orleans.Streams;
using Orleans.Streams.Core;

namespace OrleansStore.Samples.TwoClusters;

[Alias("sample.warehouse")]
internal interface IWarehouseGrain : IGrainWithStringKey
{
    /// <summary>Subscribes to the orders. The subscription outlasts the grain's activation.</summary>
    [Alias("open")]
    Task OpenAsync();
}

/// <summary>Writes each order to its journal, and ships it when a reminder fires.</summary>
internal sealed class WarehouseGrain : JournaledGrain<Backlog, Movement>, IWarehouseGrain, IRemindable, IStreamSubscriptionObserver
{
    public Task OpenAsync() => Stream("orders").SubscribeAsync(OnOrderAsync);

    public Task OnSubscribed(IStreamSubscriptionHandleFactory handleFactory) => handleFactory.Create<string>().ResumeAsync(OnOrderAsync);

    public async Task ReceiveReminder(string reminderName, TickStatus status)
    {
        foreach (var (order, item) in State.Open.ToList())
        {
            await Stream("shipments").OnNextAsync(item);
            RaiseEvent(new Movement(order, item, IsShipped: true));
            await ConfirmEvents();
        }
    }

    private async Task OnOrderAsync(string item, StreamSequenceToken token)
    {
        // An event can arrive twice. Its token is the same each time.
        if (token.SequenceNumber > State.LastOrder)
        {
            RaiseEvent(new Movement(token.SequenceNumber, item, IsShipped: false));
            await ConfirmEvents();
        }

        await this.RegisterOrUpdateReminder("ship", TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1));
    }

    private IAsyncStream<string> Stream(string name) => this.GetStreamProvider("events").GetStream<string>(name, this.GetPrimaryKeyString());

    protected override void TransitionState(Backlog state, Movement @event)
    {
        if (@event.IsShipped)
        {
            state.Open.Remove(@event.Order);
        }
        else
        {
            (state.Open[@event.Order], state.LastOrder) = (@event.Item, @event.Order);
        }
    }
}

[GenerateSerializer, Alias("sample.movement")]
internal sealed record Movement(long Order, string Item, bool IsShipped);

[GenerateSerializer, Alias("sample.backlog")]
internal sealed class Backlog
{
    [Id(0)]
    public SortedDictionary<long, string> Open { get; } = [];

    [Id(1)]
    public long LastOrder { get; set; }
}
