using OrleansStore.Client;

namespace OrleansStore.Samples.Coordination;

/// <summary>Writes under a lock. The store refuses the writes of a former holder.</summary>
internal static class LockSample
{
    public static async Task RunAsync(IStore store)
    {
        await using var held = await store.AcquireLockAsync("{order-17}");
        await held.Store.PutAsync("{order-17}/state", "sent", held.HandleLostToken);

        await using var second = await store.TryAcquireLockAsync("{order-17}");
        Console.WriteLine(second is null ? "a second caller does not get the lock" : "a second caller has the lock");

        await held.ReleaseAsync();
        try
        {
            await held.Store.PutAsync("{order-17}/state", "too late");
        }
        catch (StoreException e) when (e.Code == ErrorCode.LockLost)
        {
            Console.WriteLine($"the former holder changed nothing: {await store.GetTextAsync("{order-17}/state")}");
        }
    }
}
