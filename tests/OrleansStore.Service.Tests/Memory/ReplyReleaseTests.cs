using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Replicas.Calls;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Tests.Replicas;
using OrleansStore.Service.Tests.Routing;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Tests.Memory;

[Trait("Category", "Unit")]
public sealed class ReplyReleaseTests
{
    private readonly VirtualTime _time = new();

    [Fact]
    public void MemoryOfAReply_IsReleased_WhenItsCallerResumesOrHasLeft() => _time.Run(async () =>
    {
        var storage = new SiloStorage();
        var lone = await LoneSilo.StartAsync(_time, opened =>
        {
            storage.Attach(opened);
            return opened;
        });
        var work = new WorkGroup(lone.Silo.Supervisor, _time, lone.Environment.Scheduler);
        var calls = new PendingCalls(new CorrelationIds(tag: null, random: 1), new SiloClock(_time), work, storage);
        var (budget, via, id) = (new ReplyBudget(static () => 1, _time), new DatacenterId(1), 0UL);
        var request = new ReadRequest(StoreKey.FromText("a"), ReadConsistency.Eventual, default);
        var waiting = calls.RunAsync(via, request, 0, (_, assigned) => (id = assigned) == assigned, default);

        Reply();
        Assert.Null(budget.TryReserve(1));
        await waiting;
        Assert.NotNull(budget.TryReserve(0));

        Reply();
        Assert.NotNull(budget.TryReserve(0));

        void Reply() => calls.Complete(via, id, new CallResult(CallStatus.Answered, new BucketReply(0) { Reservation = budget.Reserve(1) }));
    });
}
