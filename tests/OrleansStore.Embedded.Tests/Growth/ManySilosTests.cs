using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Peers;
using Xunit.Abstractions;

namespace OrleansStore.Embedded.Tests.Growth;

public sealed class ManySilosTests(ITestOutputHelper output)
{
    [Fact, Trait("Category", "Slow"), Trait("Category", "Long")]
    public void SixtySilos_CarryAboutEquallyManyMessages()
    {
        using var store = new VirtualCluster(new() { Spares = 57, BucketCount = 256 }, starts: false);
        var messages = new long[store.Count];
        foreach (var number in store.Numbers)
        {
            store.Configure(number, own => own with { AdaptEnvironment = env => env with { InterceptLinks = links => new Counter(links, number, messages) } });
        }

        Array.ForEach([1, 2, 3], number => store.Start(number));
        store.AwaitReady();
        var added = store.Numbers.Skip(3).ToList();
        added.ForEach(number => store.Register(number, seed: 1 + (number % 3)));
        added.ForEach(number => store.Join(number, store.MachineOf(store.Count).Settings.Join!));

        // AwaitReady asks every silo after every task, which is too slow for this many silos.
        for (var seconds = 0; seconds < 120 && store.Numbers.Any(number => store.MachineOf(number).Datacenter is not { Store.NotReadyReason: null }); seconds++)
        {
            store.World.RunFor(TimeSpan.FromSeconds(1));
        }

        store.AwaitBalance();

        Array.Clear(messages);
        store.Numbers.Select(number => store.Begin(number, () => PutAsync(store, number))).ToList().ForEach(puts => Assert.True(store.Finish(puts)));

        output.WriteLine($"The busiest silo carries {messages.Max() / messages.Average():0.00} times the mean of {messages.Average():0} messages.");
        Assert.InRange(messages.Max() / messages.Average(), 1, 1.3);
    }

    private static async Task<bool> PutAsync(VirtualCluster store, int number)
    {
        var isApplied = true;
        for (var i = 0; i < 300; i++)
        {
            var put = new Transaction([], [KeyspaceCalls.PutOf($"{number}/{i}", "value")]);
            isApplied &= (await store[number].Store.WriteAsync(put, default, ClusterCalls.Context, default)).Result.Status == WriteStatus.Applied;
        }

        return isApplied;
    }

    /// <summary>Counts each payload for its sender and for its receiver.</summary>
    private sealed class Counter(IPeerLinks inner, int number, long[] messages) : IPeerLinks
    {
        public string? OwnClock => inner.OwnClock;

        public bool TrySend(DatacenterId to, LinkClass linkClass, ReadOnlySpan<byte> payload)
        {
            messages[number - 1]++;
            messages[to.Value - 1]++;
            return inner.TrySend(to, linkClass, payload);
        }

        public LinkState StateOf(DatacenterId peer) => inner.StateOf(peer);

        public void ReportCondition(DatacenterCondition own) => inner.ReportCondition(own);

        public DatacenterCondition ConditionOf(DatacenterId peer) => inner.ConditionOf(peer);

        public IReadOnlyList<LinkStatus> Status() => inner.Status();
    }
}
