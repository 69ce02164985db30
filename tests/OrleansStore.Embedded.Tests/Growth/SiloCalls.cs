using System.Collections.Immutable;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Silos;

namespace OrleansStore.Embedded.Tests.Growth;

/// <summary>Lists and changes the silos of a <see cref="VirtualCluster"/>. Each call goes to the running silo with the highest number.</summary>
internal static class SiloCalls
{
    public static ImmutableArray<SiloStatus> ListSilos(this VirtualCluster store) => store.Call(silos => silos.ListAsync(default));

    public static void ChangeSilo(this VirtualCluster store, int silo, SiloChangeKind kind) =>
        store.Call(silos => silos.ChangeAsync(new SiloChange($"dc{silo}", kind), default));

    /// <summary>Runs until nothing is left to move.</summary>
    public static ImmutableArray<SiloStatus> AwaitBalance(this VirtualCluster store)
    {
        store.AwaitReady();
        for (var deadline = store.Now + TimeSpan.FromMinutes(2); ; store.World.RunFor(TimeSpan.FromSeconds(1)))
        {
            var silos = store.ListSilos();
            if (silos.All(static silo => silo.MovesLeft == 0) && store.Running.All(number => store[number].Buckets.Moves is { IsComplete: true }))
            {
                return silos;
            }

            Assert.True(store.Now < deadline, string.Join('\n', silos));
        }
    }

    private static T Call<T>(this VirtualCluster store, Func<ISiloControl, Task<T>> call) =>
        store.Run(store.Running.Last(), () => call(store[store.Running.Last()].Silos));
}
