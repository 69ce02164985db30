using OrleansStore.Client;
using OrleansStore.Queues;

namespace OrleansStore.Documents.Benchmarks;

internal sealed class StoreSide(DocumentCollection<User> users, JobQueue<int> jobs) : ISide
{
    public static async Task<ISide> OpenAsync(IStore store)
    {
        var users = await store.OpenCollectionAsync<User>(
            "users", indexes => indexes.Unique("email", user => user.Email).Index("team", user => user.Team, user => user.Score));
        return new StoreSide(users, store.Queue<int>("jobs"));
    }

    public async Task InsertAsync(User user) => await users.PutAsync(user.Id, user, WriteCondition.NotExists);

    public Task FinishLoadingAsync() => Task.CompletedTask;

    public async Task<User?> GetAsync(string id) => (await users.GetAsync(id))?.Value;

    public async Task<User?> FindByEmailAsync(string email) => (await users.By("email").Equal(email).FirstOrDefaultAsync())?.Value;

    public async Task<List<User>> ListBestAsync(string team, int limit)
    {
        var page = await users.By("team").Equal(team).Descending().PageAsync(limit: limit);
        return [.. page.Items.Select(static item => item.Value)];
    }

    public async Task<long> CountAsync(string team) => await users.By("team").Equal(team).CountAsync();

    public async Task UpdateAsync(string id, Func<User, User> change) => await users.UpdateAsync(id, change);

    public async Task EnqueueAsync(int value) => await jobs.EnqueueAsync(value);

    public Task WorkAsync(int concurrency, Action onCompleted, CancellationToken stop) => jobs.ProcessAsync(
        async (job, _) =>
        {
            await job.CompleteAsync(static _ => { }, CancellationToken.None);
            onCompleted();
        },
        new() { Concurrency = concurrency },
        stop);
}
