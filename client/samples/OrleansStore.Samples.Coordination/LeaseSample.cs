using OrleansStore.Client;

namespace OrleansStore.Samples.Coordination;

/// <summary>Registers a service for as long as its process lives.</summary>
internal static class LeaseSample
{
    public static async Task RunAsync(IStore store)
    {
        const string key = "services/api/1";

        // The library renews the lease in the background. If the process dies, the record is deleted about 30 seconds later.
        await using (var lease = await store.GrantLeaseAsync(TimeSpan.FromSeconds(30)))
        {
            await store.PutAsync(key, "ready", options: new WriteOptions { Lease = lease.Id });
            Console.WriteLine($"{key} is {await store.GetTextAsync(key, lease.Lost)}");
        }

        // Disposing of the lease revokes it. Records in other buckets than that of the lease follow a moment later.
        while (await store.GetAsync(key) is not null)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50));
        }

        Console.WriteLine($"{key} ended with its lease");
    }
}
