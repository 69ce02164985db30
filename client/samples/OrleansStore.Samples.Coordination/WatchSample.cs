using OrleansStore.Client;

namespace OrleansStore.Samples.Coordination;

/// <summary>Keeps a local copy of some settings up to date with a watch.</summary>
internal static class WatchSample
{
    public static async Task RunAsync(IStore store)
    {
        await store.PutAsync("settings/color", "red");
        Dictionary<string, string> settings = [];
        while (true)
        {
            try
            {
                await FollowAsync(store, settings);
                return;
            }
            catch (StoreException e) when (e.Code == ErrorCode.Compacted)
            {
                Console.WriteLine("Changes were missed, so the settings are read again.");
            }
        }
    }

    private static async Task FollowAsync(IStore store, Dictionary<string, string> settings)
    {
        // The watch first lists the existing records and then reports every change. It moves to another datacenter by itself.
        await foreach (var next in store.WatchAsync(WatchRequest.ForPrefix("settings/") with { Initial = true }))
        {
            if (next.Kind == WatchEventKind.Open)
            {
                settings.Clear();
            }

            foreach (var change in next.Changes?.Changes ?? [])
            {
                if (change.Record is { } record)
                {
                    settings[$"{change.Key}"] = record.GetText();
                    Console.WriteLine($"{change.Key} is {record.GetText()}");
                }
                else
                {
                    settings.Remove($"{change.Key}");
                    Console.WriteLine($"{change.Key} is gone; {settings.Count} settings are left");

                    // A real program would go on until its cancellation token ends the watch.
                    return;
                }
            }

            if (next.Kind == WatchEventKind.Listed)
            {
                // These writes stand in for another process.
                await store.PutAsync("settings/color", "green");
                await store.DeleteAsync("settings/color");
            }
        }
    }
}
