using OrleansStore.Indexes;
using OrleansStore.Service.Requests.Collections;
using OrleansStore.Service.Routing.Indexes;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Backup.Restores;

/// <summary>Keeps a restored keyspace closed until its indexes are built, because a unique index that lacks values would admit duplicates.</summary>
internal static class RestoredIndexes
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Waits for every build that makes progress, and adds a note for each index that is not ready afterwards.</summary>
    public static async Task WaitAsync(KeyspaceRouter router, Action<string> addNote, CancellationToken cancellationToken)
    {
        for (var start = ""; start is not null;)
        {
            var list = new ListCollectionsRequest(prefix: "", start, limit: 100);
            var page = await router.Service.ExecuteAsync(list, KeyspaceIndexes.Background with { Timeout = router.Options.MaxTimeout }, cancellationToken);
            if (page.Collections.Any(static collection => collection is { IsSettled: false, Stall: null }))
            {
                await Task.Delay(PollInterval, router.Time, cancellationToken);
                continue;
            }

            foreach (var collection in page.Collections)
            {
                foreach (var index in collection.Indexes.Where(static index => index.Phase is IndexPhase.Building or IndexPhase.Failed))
                {
                    addNote($"Keyspace {router.Routes.Name}: the index '{index.Definition.Name}' of '{collection.Name}' "
                        + (index.Phase == IndexPhase.Failed ? "has failed. Its status names the documents." : $"is not built yet. {collection.Stall}"));
                }
            }

            start = page.Next;
        }
    }
}
