namespace OrleansStore.Layers.Benchmarks;

internal sealed record Member(string Email, string Team, int Visits = 0);

/// <summary>An application whose jobs each count one visit of a member, and move that member to another team.</summary>
internal static class Signups
{
    public static Task<DocumentCollection<Member>> OpenAsync(IStore store, string name = "members") => store.OpenCollectionAsync<Member>(
        name, indexes => indexes.Unique("email", member => member.Email).Index("team", member => member.Team, member => member.Visits));

    public static async Task WorkAsync(IStore store, int concurrency, CancellationToken stopping)
    {
        var members = await OpenAsync(store);
        await store.Queue<string>("visits").ProcessAsync(
            async (job, cancellation) =>
            {
                await job.CompleteAsync(
                    tx => members.In(tx).UpdateAsync(job.Value, member => member with { Team = "visited", Visits = member.Visits + 1 }, cancellation),
                    cancellation);
            },
            new() { Concurrency = concurrency, VisibilityTimeout = TimeSpan.FromSeconds(5), RetryDelay = TimeSpan.Zero, MaxAttempts = int.MaxValue },
            stopping);
    }
}
